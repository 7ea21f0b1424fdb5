package io.sampo.node;

import static io.sampo.node.SyntheticShard.buffer;
import static io.sampo.node.SyntheticShard.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a shard is read as Qdrant would recover it from its segments and logs. */
class QdrantRecoveryTest {
  private final SyntheticShard shard = new SyntheticShard();

  @TempDir Path folder;

  /** Returns each point as its id, its payload's {@code in}, and its vector. */
  private List<String> points() throws IOException, BadSnapshotException {
    return QdrantFixtures.points(shard.writeTo(folder.resolve("shard")))
        .valueStream()
        .map(it -> it.get("id").asText() + it.at("/payload/in").asText() + it.at("/vector/v"))
        .toList();
  }

  private void assertRejected(String message) {
    assertThatThrownBy(this::points)
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageContaining(message);
  }

  private static String upsert(int id) {
    return "{'upsert_points': {'points': [{'id': " + id + ", 'vector': {'v': [1.0]}}]}}";
  }

  @Test
  void theNewestCopyOfAPointWins() throws Exception {
    shard.segment("a", 5, 2, 1);
    shard.segment("b", 4, 3);

    assertThat(points()).containsExactly("0a", "1b", "2a");
  }

  @Test
  void replaysFromTheAcknowledgedEntryWhatIsNewerThanThePoint() throws Exception {
    shard.segment("a", 8, 9, 10);
    shard.text("wal/first-index", "{'ack_index': 8}");
    shard.wal("closed-7", upsert(7), upsert(8));
    shard.wal("open-9", "{'clear_payload_by_filter': {}}");
    shard.wal("open-10", upsert(2), upsert(3));

    assertThat(points()).containsExactly("0", "1a", "2a", "3[1.0]", "8[1.0]");
  }

  @Test
  void replaysBatchesAndTheOperationsOfTransfers() throws Exception {
    shard.segment("a", 0, 0, 0, 0);
    var two = new byte[] {0, 0, 0, 0x40};
    var payload = Map.of("payload_bytes", json("{'in': 'raw'}"));
    var raw = Map.of("id", 6, "vectors", List.of(List.of("v", two)), "payload_raw", payload);
    shard.wal(
        "open-1",
        """
        {'upsert_points': {'batch': {
          'ids': [4, 5, 9], 'vectors': {'v': [[4], [5], [9]]}, 'payloads': [null, {'in': 'w'}, {}]}}}\
        """,
        "{'sync_points': {'from_id': 1, 'to_id': 3, 'points': [{'id': 2, 'vector': {}}]}}",
        Map.of("upsert_points_raw", List.of(raw)),
        "{'sync_points_raw': {'from_id': 7, 'to_id': null, 'points': []}}");

    assertThat(points()).containsExactly("0a", "2", "3a", "4[4.0]", "5w[5.0]", "6raw[2.0]");
  }

  @Test
  void skipsWritesThatQdrantRejected() throws Exception {
    shard.wal(
        "open-1", upsert(1).replace("[1.0]", "[1, 2]"), upsert(2).replace("'v'", "'w'"), upsert(3));

    assertThat(points()).containsExactly("3[1.0]");
  }

  @Test
  void ignoresATornLastEntryButNotAnEarlierOne() throws Exception {
    shard.wal("open-1", upsert(1), "{'delete_points': {'ids': [1]}}");
    shard.edit("wal/open-1", log -> QdrantFixtures.patched(log, "ids", ""));
    assertThat(points()).containsExactly("1[1.0]");

    shard.edit("wal/open-1", log -> QdrantFixtures.patched(log, "vector", ""));
    assertRejected("the checksum of entry 0 differs");
  }

  @Test
  void rejectsAWalWithAGapOrACut() throws IOException {
    shard.wal("closed-0", upsert(1));
    shard.wal("closed-2", upsert(2));
    assertRejected("entry 1 is missing");

    shard.edit("wal/closed-0", log -> Arrays.copyOf(log, log.length - 1));
    assertRejected("an entry is cut short");
  }

  @Test
  void namesAnUnknownOperation() throws IOException {
    shard.wal("open-1", "{'shuffle_points': {}}");

    assertRejected("uses the operation `shuffle_points`");
  }

  @Test
  void aLongKeyInTheWalIsReservedWhileItIsRead() throws IOException {
    shard.wal("open-1", Map.of("k".repeat(3 << 20), 1));

    assertThatThrownBy(this::points).isInstanceOf(RejectedException.class);
  }

  @Test
  void aRowWithoutAVersionMustBeInTheWal() throws Exception {
    shard.segment("a", 0, 0);
    shard.put("segments/a/mutable_id_tracker.versions", buffer().putLong(0));
    assertRejected("point 1 has no version");

    shard.wal("open-1", upsert(1));
    assertThat(points()).containsExactly("0a", "1[1.0]");
  }

  @Test
  void appliesTheDeletionsOfAFrozenSegmentUnlessThePointIsNewer() throws Exception {
    shard.segment("a", 1, 3);
    var log = buffer();
    for (int id = 0; id < 2; id++) {
      var change =
          json("{'DeletePoint': {'point_id': " + id + ", 'versions': {'operation_version': 2}}}");
      log.putInt(change.length).put(change);
    }
    shard.put("segments/a/proxy_changes.0.342d8945.dat", log);

    assertThat(points()).containsExactly("1a");
  }

  @Test
  void theJournalOverridesThePayloadTracker() throws Exception {
    shard.segment("a", 0, 0);
    var clearRowZero = new byte[20];
    var crc = new CRC32C();
    crc.update(clearRowZero);
    shard.put(
        "segments/a/payload_storage/tracker_journal.dat",
        buffer().putInt(clearRowZero.length).putInt((int) crc.getValue()).put(clearRowZero));

    assertThat(points()).containsExactly("0", "1a");
  }

  @Test
  void aLengthIsReservedBeforeItIsAllocated() {
    shard.segment("a", 0);
    var tracker = "segments/a/payload_storage/tracker.dat";
    shard.put(tracker, buffer().putInt(1).putInt(1).putLong(0).putInt(-1));
    assertRejected("a value is too large");

    shard.put(tracker, buffer().putInt(1).putInt(1).putLong(0).putInt(32 << 20));
    assertThatThrownBy(this::points).isInstanceOf(RejectedException.class);
  }

  @Test
  void rejectsAPartialSnapshotAndNamesOutsideTheFolder() {
    shard.text("segments/a/segment_manifest.json", "{'file_versions': {'omitted.dat': 1}}");
    assertRejected("partial snapshot");

    shard.text("segments/a/segment_manifest.json", "{'file_versions': {'../a/version.info': 1}}");
    assertRejected("it refers to a file named");
  }
}
