package io.sampo.cluster.data.custody;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the folder of shard 0 of the collection {@code c}. */
class CopyRecordsTest {
  private static final ReplicaId ID = new ReplicaId(COLLECTION_ID, new ShardId(0));
  private static final UUID OTHER = new UUID(7, 7);
  private static final CopyRecord RECORD =
      new CopyRecord(new UUID(1, 1), COLLECTION_ID, 0, "\"a\\\"\n\"", 5, 6, 2, Reason.DEPARTED, 7);

  @TempDir Path storage = Path.of(".");
  private final List<StorageFailure> damage = new ArrayList<>();
  private CatalogState catalog = CatalogFixtures.withShards(1);

  @Test
  void aRecordKeepsAnyKey() throws IOException {
    touch("collections/c/0/manifest.json");
    records().write(folder(), RECORD);

    assertThat(read()).isEqualTo(RECORD);
    assertThat(CopyRecords.keyIn(LocalDisk.INSTANCE, folder()))
        .contains(new ShardKey.Name("a\\\"\n"));
  }

  @Test
  void theTwinStandsInForADamagedRecord() throws IOException {
    touch("collections/c/0/manifest.json");
    records().write(folder(), RECORD);
    Files.writeString(folder().resolve("copy"), RECORD.withIncarnation(9).toJson());

    assertThat(read()).isEqualTo(RECORD);
    assertThat(damage).map(StorageFailure::file).containsExactly(folder().resolve("copy"));

    records().forget(ID);
    assertThat(read()).isNull();
  }

  @Test
  void aFolderThatCannotBeReadIsNeitherEmptyNorDamaged() throws IOException {
    Files.createDirectories(folder());
    Files.createSymbolicLink(folder().resolve("copy"), Path.of("copy")); // a loop, even for root

    assertThatThrownBy(this::read)
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDamage()).isFalse());
    assertThat(damage).isEmpty();
  }

  @Test
  void theMarkersOfAnEarlierReleaseGiveWayToTheRecord() throws IOException {
    var name = COLLECTION_ID + "-0-";
    var markers =
        List.of(
            touch("collections/c/0/collection-" + COLLECTION_ID),
            touch("collections/c/0/incarnation-4"),
            touch("arrivals/" + name + 6),
            touch("arrivals/departed-" + name + 5_000_002));
    var expected = new CopyRecord(null, COLLECTION_ID, 0, "", 5, 6, 2, Reason.DEPARTED, 0);
    assertThat(read()).isEqualTo(expected);

    records().write(folder(), expected);

    assertThat(markers).noneMatch(Files::exists);
    touch("collections/c/0/collection-" + OTHER); // as a copy over an older folder leaves it
    assertThat(read()).isEqualTo(expected);
  }

  @Test
  void aFolderOfTheFirstReleasesBelongsToTheCollectionOfItsName() throws IOException {
    touch("collections/c/0/manifest.json");
    assertThat(read()).extracting(CopyRecord::id).isEqualTo(ID);

    catalog = CatalogState.EMPTY;
    assertThat(read()).isNull();
  }

  @Test
  void twoOwnersAreAmbiguousUnlessOneWasDeleted() throws IOException {
    touch("collections/c/0/collection-" + COLLECTION_ID);
    touch("collections/c/0/incarnation-1");
    touch("collections/c/0/collection-" + OTHER);
    assertThat(read()).isNull();

    catalog = committed(catalog, new CatalogCommand.DeleteCollection("c"));

    assertThat(read())
        .extracting(CopyRecord::collection, CopyRecord::incarnation)
        .containsExactly(OTHER, 0L);
  }

  @Test
  void anEarlierCopyThatIsSetAsideTakesItsKeyOnlyFromItsOwnDescription() throws IOException {
    catalog = ShardKeyFixtures.withTenants(1);
    var orphan =
        touch("orphans/x/1/collection-" + CatalogFixtures.entry(catalog).uuid()).resolveSibling("");
    assertThat(records().read(orphan, Place.ORPHANS).orElseThrow().known().key()).isNull();

    Files.writeString(
        orphan.resolveSibling("shard_key_mapping.json"),
        "[{\"key\": \"ann\", \"shard_ids\": [1]}]");

    assertThat(records().read(orphan, Place.ORPHANS).orElseThrow().known().key())
        .isEqualTo("\"ann\"");
  }

  @Test
  void aFolderWithoutARecordOrAShardIsNoCopy() throws IOException {
    touch("collections/c/0/collection-notes");

    assertThat(records().list(Place.COLLECTIONS)).isEmpty();
  }

  private Path touch(String name) throws IOException {
    var file = storage.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.createFile(file);
  }

  private Path folder() {
    return storage.resolve("collections/c/0");
  }

  private @Nullable CopyRecord read() {
    return records().read(folder(), Place.COLLECTIONS).orElseThrow().record();
  }

  private CopyRecords records() {
    return new CopyRecords(
        LocalDisk.INSTANCE, new ShardFolders(storage), () -> catalog, damage::add);
  }
}
