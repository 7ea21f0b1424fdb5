package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two collections whose points have different ids, but whose files have the same checksums.
 * The files have no ids, as if 0.3.0 had written them.
 */
class FileKeysNodeTest {
  private static final long ID = 1;

  /** Differs from {@link #ID} by the polynomial of CRC32C, which leaves any checksum as it is. */
  private static final long TWIN = ID ^ 0x1_05EC_76F1L;

  private static final List<String> COLLECTIONS = List.of("one", "twin");

  @TempDir Path folder;

  @BeforeEach
  void forgeACollision() throws Exception {
    try (var node = StartedNode.start(folder, Map.of())) {
      for (var name : COLLECTIONS) {
        node.result(
            "PUT /collections/" + name,
            "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"shard_number\": 1}");
        node.result(
            "PUT /collections/" + name + "/points?wait=true",
            "{\"points\": [{\"id\": " + ID + ", \"vector\": [1, 2]}]}");
      }
    }
    var rows = Files.readAllBytes(rows("one"));
    ByteBuffer.wrap(rows).order(ByteOrder.LITTLE_ENDIAN).putLong(Long.BYTES, TWIN);
    Files.write(rows("twin"), rows);
    var files = new HashMap<>(manifest("one").segments().getFirst().files().extents());
    files.replaceAll((_, extent) -> extent.withId(null));
    for (var name : COLLECTIONS) {
      Files.write(
          shard(name).resolve(Manifest.NAME),
          ManifestCodec.encode(manifest(name).withFiles(0, new SegmentFiles(files))));
    }
  }

  private Path shard(String collection) {
    return folder.resolve("storage/collections/" + collection + "/0");
  }

  private Path rows(String collection) {
    return SegmentFiles.folder(shard(collection), 0).resolve(SegmentFiles.ROWS);
  }

  private Manifest manifest(String collection) throws IOException {
    var file = shard(collection).resolve(Manifest.NAME);
    return ManifestCodec.decode(file, Files.readAllBytes(file));
  }

  private static long id(StartedNode node, String collection) throws Exception {
    return node.result("POST /collections/" + collection + "/points/scroll", "{}")
        .at("/points/0/id")
        .asLong();
  }

  @Test
  void aBackupKeepsBothAndStaysIncrementalAfterARestart() throws Exception {
    try (var node = StartedNode.start(folder, Map.of())) {
      node.result("POST /backups", "{}");
    }
    try (var node = StartedNode.start(folder, Map.of())) {
      var backup = node.result("POST /backups", "{}");
      for (var name : COLLECTIONS) {
        node.result("DELETE /collections/" + name, "");
      }

      node.result("POST /backups/" + backup.path("name").asText() + "/restore", "{}");

      assertThat(List.of(id(node, "one"), id(node, "twin"))).containsExactly(ID, TWIN);
      assertThat(backup.path("added").asLong(-1)).isZero();
    }
  }

  @Test
  void aPartialSnapshotOfOneForTheOtherHasItsRows() throws Exception {
    try (var node = StartedNode.start(folder, Map.of())) {
      var known = node.result("GET /collections/one/shards/0/snapshot/partial/manifest", "");

      var partial =
          node.send(
              "POST /collections/twin/shards/0/snapshot/partial/create",
              known.toString(),
              "content-type",
              "application/json");

      assertThat(partial.statusCode()).isEqualTo(200);
      var twin = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(TWIN);
      assertThat(partial.body()).containsSequence(twin.array());
    }
  }
}
