package io.sampo.node;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Builds a shard in Qdrant's format, for states that only servers or crashes produce. It has one
 * vector, {@code v}, which only points in the WAL have. JSON is given with single quotes.
 */
final class SyntheticShard {
  /** Small enough that payloads span pages. */
  private static final int PAGE_BYTES = 8;

  private final Map<String, byte[]> files = new TreeMap<>();

  SyntheticShard() {
    segment("a");
  }

  Map<String, byte[]> files() {
    return files;
  }

  /** Adds a segment whose row i holds point i with this version and the segment's name. */
  void segment(String name, long... versions) {
    var at = "segments/" + name + "/";
    text(at + "version.info", "0.6.0");
    text(
        at + "segment.json",
        """
        {'version': 0, 'config': {'payload_storage_type': {'type': 'mmap'}, 'vector_data': {'v': {
          'size': 1, 'distance': 'Dot', 'storage_type': 'Empty', 'index': {'type': 'plain'}}}}}\
        """);
    text(
        at + "payload_storage/config.json",
        "{'page_size_bytes': " + PAGE_BYTES + ", 'block_size_bytes': 4, 'compression': 'None'}");
    var payload = "{'in':'" + name + "'}";
    text(at + "payload_storage/page_0.dat", "    " + payload.substring(0, 4));
    text(at + "payload_storage/page_1.dat", payload.substring(4));
    var links = buffer();
    var stamps = buffer();
    var tracker = buffer().putInt(versions.length);
    for (int row = 0; row < versions.length; row++) {
      links.put((byte) 1).putLong(row).putInt(row);
      stamps.putLong(versions[row]);
      tracker.putInt(1).putInt(0).putInt(1).putInt(payload.length());
    }
    put(at + "mutable_id_tracker.mappings", links);
    put(at + "mutable_id_tracker.versions", stamps);
    put(at + "payload_storage/tracker.dat", tracker);
  }

  /** Adds a WAL file. An operation is JSON text or a map. */
  void wal(String name, Object... operations) throws IOException {
    int crc = 0x1234_5678;
    var log = buffer().put(json("wal\0")).putInt(crc);
    for (var operation : operations) {
      var value =
          operation instanceof String text ? QdrantFixtures.JSON.readTree(json(text)) : operation;
      var cbor = new CBORMapper().writeValueAsBytes(value);
      int start = log.position();
      log.putLong(cbor.length).put(cbor).put(new byte[-(cbor.length + 4) & 7]);
      crc = Integer.reverse(crc);
      for (int bit = 8 * start; bit < 8 * log.position(); bit++) {
        crc = (crc >>> 1) ^ (((crc ^ (log.get(bit / 8) >> (bit % 8))) & 1) * 0x82F6_3B78);
      }
      crc = ~crc;
      log.putInt(crc);
    }
    put("wal/" + name, log);
  }

  void text(String path, String content) {
    files.put(path, json(content));
  }

  void put(String path, ByteBuffer written) {
    var content = new byte[written.position()];
    written.get(0, content);
    files.put(path, content);
  }

  void edit(String path, UnaryOperator<byte[]> change) {
    files.put(path, change.apply(Objects.requireNonNull(files.get(path))));
  }

  Path writeTo(Path folder) throws IOException {
    for (var file : files.entrySet()) {
      var path = folder.resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.write(path, file.getValue());
    }
    return folder;
  }

  static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  static ByteBuffer buffer() {
    return ByteBuffer.allocate(4 << 20).order(ByteOrder.LITTLE_ENDIAN);
  }
}
