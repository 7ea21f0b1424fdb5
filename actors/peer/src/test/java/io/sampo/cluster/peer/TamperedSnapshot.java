package io.sampo.cluster.peer;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Edits a snapshot and repairs its checksums. */
final class TamperedSnapshot {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BLOCK = 512;

  private final Map<String, byte[]> files = new LinkedHashMap<>();

  TamperedSnapshot(Path archive) throws IOException {
    try (var in = Files.newInputStream(archive)) {
      for (var header = in.readNBytes(BLOCK); header[0] != 0; header = in.readNBytes(BLOCK)) {
        int size = Integer.parseInt(new String(header, 124, 11, StandardCharsets.US_ASCII), 8);
        files.put(
            new String(header, 0, 100, StandardCharsets.US_ASCII).trim(), in.readNBytes(size));
        in.skipNBytes(-size & (BLOCK - 1));
      }
    }
    files.remove("SHA256SUMS");
  }

  /** Sets a field of the snapshot header to the given JSON. */
  TamperedSnapshot header(String pointer, String json) throws IOException {
    var header = JSON.readTree(files.get("snapshot.json"));
    files.put("snapshot.json", edited(header, pointer, json));
    return this;
  }

  /** Sets a field of a shard's manifest; {@code null} removes it. */
  TamperedSnapshot manifest(int shard, String pointer, @Nullable String json) throws IOException {
    var name = "collections/0/" + shard + "/manifest.json";
    var body = edited(JSON.readTree(files.get(name)).get("shard"), pointer, json);
    var crc = new CRC32C();
    crc.update(body, 0, body.length);
    return file(
        name,
        "{\"crc32c\":\"%08x\",\"shard\":%s}"
            .formatted(crc.getValue(), new String(body, StandardCharsets.UTF_8)));
  }

  /** Replaces a file; {@code null} removes it. */
  TamperedSnapshot file(String name, @Nullable String content) {
    files.compute(
        name, (_, _) -> content == null ? null : content.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  private static byte[] edited(JsonNode root, String pointer, @Nullable String json)
      throws IOException {
    var path = JsonPointer.compile(pointer);
    var parent = (ObjectNode) root.at(path.head());
    if (json == null) {
      parent.remove(path.last().getMatchingProperty());
    } else {
      parent.set(path.last().getMatchingProperty(), JSON.readTree(json));
    }
    return JSON.writeValueAsBytes(root);
  }

  Path writeTo(Path file) throws IOException {
    Files.deleteIfExists(file);
    try (var writer = new SnapshotWriter(file)) {
      files.forEach(writer::add);
      writer.finish();
    }
    return file;
  }
}
