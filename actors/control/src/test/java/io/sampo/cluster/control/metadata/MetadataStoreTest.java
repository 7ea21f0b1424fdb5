package io.sampo.cluster.control.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RandomHistory;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how collections with many shards are stored. */
class MetadataStoreTest {
  private static final byte[] COLLECTION_KEY = "ccc".getBytes(StandardCharsets.UTF_8);

  private final MemoryStore disk = new MemoryStore();
  private MetadataStore store = new MetadataStore(disk);
  private ClusterState saved = ClusterState.EMPTY;

  private void save(CatalogState catalog) {
    var next = new ClusterState(catalog, saved.peers(), saved.formation(), saved.journal());
    store.save(saved, next, 1);
    saved = next;
  }

  private void apply(CatalogCommand command) {
    save(CatalogFixtures.after(saved.catalog(), command));
  }

  private void restart() {
    store = new MetadataStore(disk);
    assertThat(store.load(CatalogState.EMPTY).state()).isEqualTo(saved);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void everyVersionOfARandomHistoryIsLoadedAndNoRecordIsLeftOver(long seed) {
    var history = new RandomHistory(seed);
    for (int step = 0; step < 300; step++) {
      save(history.next());
      if (step % 3 == 0) {
        restart();
      }
    }

    save(CatalogState.EMPTY);

    assertThat(disk.size()).as("only the head").isOne();
  }

  @Test
  void aNewShardKeyWritesAboutTheSameBytesAmongAHundredTimesAsMany() {
    assertThat(bytesOfNewKey(10_000)).isLessThan(bytesOfNewKey(100) + 20);
  }

  private long bytesOfNewKey(int tenants) {
    save(CatalogState.EMPTY);
    save(ShardKeyFixtures.withTenants(tenants));
    apply(ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE));
    return disk.writtenBytes();
  }

  @Test
  void aLargeCollectionOfAnOlderReleaseIsReadAndSplitAtItsNextChange() {
    var catalog = ShardKeyFixtures.withTenants(200);
    save(catalog);
    var older = new KeyValueBatch();
    disk.scan("cs".getBytes(StandardCharsets.UTF_8), (key, _) -> older.delete(key));
    disk.write(
        older.put(
            COLLECTION_KEY,
            RaftLogEntryCodec.bytes(CatalogFixtures.entry(catalog), CollectionEntry.class)),
        true);
    restart();

    apply(ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE));
    assertThat(disk.touched()).as("head, collection and shards").hasSize(2 + 201);
    restart();

    apply(new CatalogCommand.DropShardKey("c", new ShardKey.Num(7)));
    assertThat(disk.touched()).as("head and shard").hasSize(2);
    restart();
  }

  @Test
  void aKnownCatalogIsNotDecodedAgainAndItsCollectionsStaySplit() {
    var outdated = ShardKeyFixtures.withTenants(200);
    save(outdated);
    apply(ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE));
    store = new MetadataStore(disk);

    assertThat(store.load(saved.catalog()).state().catalog()).isSameAs(saved.catalog());
    apply(new CatalogCommand.DropShardKey("c", new ShardKey.Num(7)));
    assertThat(disk.touched()).as("head and shard").hasSize(2);
    assertThat(store.load(outdated).state()).isEqualTo(saved);
  }

  @Test
  void anOlderReleaseReadsASmallCollectionAndFailsOnASplitOne() {
    save(ShardKeyFixtures.withTenants(MetadataStore.MAX_INLINE_SHARDS));
    assertThat(readAsOlderRelease()).isEqualTo(CatalogFixtures.entry(saved.catalog()));

    apply(ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE));

    assertThatThrownBy(this::readAsOlderRelease).isInstanceOf(UncheckedIOException.class);
  }

  private CollectionEntry readAsOlderRelease() {
    return RaftLogEntryCodec.read(
        Objects.requireNonNull(disk.get(COLLECTION_KEY)), CollectionEntry.class);
  }

  @Test
  void everyChangeIsSynced() {
    save(ShardKeyFixtures.withTenants(100));
    assertThat(disk.wasSynced()).isTrue();

    apply(
        new CatalogCommand.ClaimLeadership(
            CatalogFixtures.entry(saved.catalog()).uuid(), new ShardId(5), new PeerId(1), 0));
    assertThat(disk.wasSynced()).isTrue();

    apply(new CatalogCommand.SetKey("k", "1"));
    assertThat(disk.wasSynced()).isTrue();
  }
}
