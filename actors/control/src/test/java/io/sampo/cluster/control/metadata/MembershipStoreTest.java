package io.sampo.cluster.control.metadata;

import static io.sampo.cluster.control.metadata.MetadataFixtures.id;
import static io.sampo.cluster.control.metadata.MetadataFixtures.member;
import static io.sampo.cluster.control.metadata.MetadataFixtures.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 1 is a member of cluster 1, together with peer 2, at catalog index 1. */
class MembershipStoreTest {
  private final CountingStore store = new CountingStore();
  private final MembershipStore memberships = new MembershipStore(store);

  private static final class CountingStore implements KeyValueStore {
    private final MemoryStore content = new MemoryStore();
    private int writes;

    @Override
    public byte @Nullable [] get(byte[] key) {
      return content.get(key);
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
      content.scan(prefix, visitor);
    }

    @Override
    public void write(KeyValueBatch changes, boolean sync) {
      writes++;
      content.write(changes, sync);
    }

    @Override
    public void close() {}
  }

  @BeforeEach
  void form() {
    memberships.found(member(1, 0), id(1));
    apply(new RaftLogOperation.Announce(peer(1, 0)));
    apply(new RaftLogOperation.Announce(peer(2, 0)));
    setKey("first");
  }

  private static ClusterStateHolder holder() {
    return new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  }

  private void apply(RaftLogOperation operation) {
    var machine = new MetadataStateMachine(store, holder());
    machine.apply(machine.applied() + 1, RaftLogEntryCodec.write(operation));
  }

  private void setKey(String key) {
    var journal = current().state().journal();
    long index = current().index() + 1;
    var change = MetadataFixtures.change(index, new CatalogEvent.KeySet(index, key, "1"));
    apply(
        new RaftLogOperation.Append(
            journal.fencingToken(), id(0), journal.sequence(), List.of(change)));
  }

  private StoredMembership current() {
    return memberships.read().orElseThrow();
  }

  private Map<String, String> content() {
    var hex = HexFormat.of();
    var content = new TreeMap<String, String>();
    store.scan(new byte[0], (key, value) -> content.put(hex.formatHex(key), hex.formatHex(value)));
    return content;
  }

  @Test
  void aDetachedPeerGoesBackToTheSameLogAndMetadata() {
    var before = content();
    var member = current();

    memberships.detach(id(2), holder());
    setKey("standalone");

    assertThat(current().isSole()).isTrue();
    assertThat(memberships.readSaved()).contains(member);
    memberships.restoreSaved();
    assertThat(content()).isEqualTo(before);
  }

  @Test
  void eachChangeIsOneWrite() {
    var peers = current().state().peers();
    for (Runnable change :
        List.<Runnable>of(
            () -> memberships.detach(id(2), holder()),
            memberships::restoreSaved,
            () -> memberships.reinit(id(3), holder()),
            () -> memberships.join(member(1, 5), member(2, 0), Lineage.of(id(4)), peers))) {
      store.writes = 0;
      change.run();
      assertThat(store.writes).isOne();
    }
    assertThat(current().member()).isEqualTo(member(1, 5));
    assertThat(current().lineage()).isEqualTo(Lineage.of(id(4)));
  }

  @Test
  void aSuccessorIsAsOldAsTheMetadataThatItBeganWith() {
    setKey("second");
    var newer = current();
    var successor =
        new Lineage(id(2), List.of(new Lineage.Ancestor(id(1), 1, "", List.of("http://p2"))));

    assertThat(newer.isNewerThan(successor, 50)).isTrue();
    memberships.reinit(id(3), holder());
    assertThat(current().isNewerThan(successor, 50)).isTrue();
    assertThat(newer.isNewerThan(current().lineage(), current().index())).isFalse();
    assertThat(newer.isNewerThan(Lineage.of(id(9)), 0)).as("unrelated").isFalse();
  }

  @Test
  void onlyChangesOfUsersMakeASuccessorNewerThanItsAncestor() {
    var ancestor = current().lineage();
    memberships.reinit(id(2), holder());

    setKey("sampo/balance");
    assertThat(current().isNewerThan(ancestor, 50)).isFalse();
    setKey("mine");
    assertThat(current().isNewerThan(ancestor, 50)).isTrue();
  }
}
