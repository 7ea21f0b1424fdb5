package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.http.json.request.QdrantJsonReader;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.QdrantCollection;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

/** The files in {@code resources/qdrant}, and their content as Qdrant reported it. */
final class QdrantFixtures {
  static final ObjectMapper JSON = new ObjectMapper();

  private QdrantFixtures() {}

  static byte[] compressed(String name) throws IOException {
    try (var in = QdrantFixtures.class.getResourceAsStream("/qdrant/" + name + ".gz")) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }

  static byte[] bytes(String name) throws IOException {
    return new GZIPInputStream(new ByteArrayInputStream(compressed(name))).readAllBytes();
  }

  static JsonNode expected(String collection) throws IOException {
    return JSON.readTree(bytes("expected.json")).required(collection);
  }

  /** Returns the files of a snapshot by path; its segments remain archives. */
  static Map<String, byte[]> files(String collection) throws IOException {
    var files = new TreeMap<String, byte[]>();
    var archive = new ByteArrayInputStream(bytes(collection + ".snapshot"));
    try (var in = new TarArchiveInputStream(archive)) {
      for (var entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        files.put(entry.getName(), in.readAllBytes());
      }
    }
    return files;
  }

  /** Packs the files whose paths start with a prefix, without it. Long names get PAX headers. */
  static byte[] tar(Map<String, byte[]> files, String prefix) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new TarArchiveOutputStream(bytes, "UTF-8")) {
      out.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (var file : files.entrySet()) {
        if (file.getKey().startsWith(prefix)) {
          var entry = new TarArchiveEntry(file.getKey().substring(prefix.length()));
          entry.setSize(file.getValue().length);
          out.putArchiveEntry(entry);
          out.write(file.getValue());
          out.closeArchiveEntry();
        }
      }
    }
    return bytes.toByteArray();
  }

  /** Replaces text within an archive, padded with blanks to the same length. */
  static byte[] patched(byte[] archive, String from, String to) {
    var text = new String(archive, StandardCharsets.ISO_8859_1);
    assertThat(text.contains(from)).as(from).isTrue();
    return text.replace(from, to + " ".repeat(from.length() - to.length()))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Reads all points of a source with 16 MB of heap, and checks that it releases everything. */
  static Map<String, JsonNode> read(Path source) throws BadSnapshotException {
    var scratch = source.resolveSibling("scratch");
    var memory = new MemoryBudget(16 << 20, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
    try (var data =
        QdrantStorageReader.open(source, List.of(), scratch, QdrantJsonReader.INSTANCE, memory)) {
      var collections = new TreeMap<String, JsonNode>();
      for (var collection : data.collections()) {
        collections.put(collection.name(), points(collection));
      }
      return collections;
    } finally {
      assertThat(memory.bytes()).isZero();
      assertThat(scratch).doesNotExist();
    }
  }

  /** Reads the points of a source that has no name: a collection or a shard. */
  static JsonNode points(Path source) throws BadSnapshotException {
    return Objects.requireNonNull(read(source).get(""));
  }

  private static JsonNode points(QdrantCollection collection) throws BadSnapshotException {
    var all = new TreeMap<PointId, JsonNode>();
    var keyOfShard = new TreeMap<Integer, ShardKey>();
    collection.shardKeys().forEach((key, ids) -> ids.forEach(id -> keyOfShard.put(id, key)));
    for (var shard : collection.shards()) {
      try (var points = shard.open()) {
        var cursor = points.from(null);
        var ids = new ArrayList<PointId>();
        for (var point = cursor.next(); point != null; point = cursor.next()) {
          ids.add(point.id());
          assertThat(all.put(point.id(), json(point, keyOfShard.get(shard.id())))).isNull();
        }
        assertThat(ids).isSorted();
      }
    }
    return JSON.createArrayNode().addAll(all.values());
  }

  private static JsonNode json(Point point, @Nullable ShardKey key) {
    var json = JSON.createObjectNode().put("id", point.id().toString());
    json.set("payload", JSON.valueToTree(Payloads.decode(point.payload())));
    var vectors = json.putObject("vector");
    point.vectors().forEach((name, value) -> vectors.set(name, JSON.valueToTree(plain(value))));
    return switch (key) {
      case null -> json;
      case ShardKey.Name(var name) -> json.put("shard_key", name);
      case ShardKey.Num(var number) -> json.put("shard_key", number);
    };
  }

  private static Object plain(VectorValue vector) {
    return switch (vector) {
      case VectorValue.Dense(var values) -> values;
      case VectorValue.Sparse(var indices, var values) ->
          Map.of(
              "indices",
              Arrays.stream(indices).mapToLong(Integer::toUnsignedLong).toArray(),
              "values",
              values);
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var size) ->
          IntStream.range(0, flat.length / size)
              .mapToObj(row -> Arrays.copyOfRange(flat, row * size, (row + 1) * size))
              .toList();
    };
  }

  /** Compares two arrays of points, with the precision of float32. */
  static void assertSamePoints(@Nullable JsonNode actual, JsonNode expected) {
    assertThat(Objects.requireNonNull(actual).size()).isEqualTo(expected.size());
    for (int i = 0; i < expected.size(); i++) {
      var found = normalized(actual.get(i));
      var wanted = normalized(expected.get(i));
      assertThat(found.equals((a, b) -> isClose(a, b) ? 0 : 1, wanted))
          .as(() -> found + " equals " + wanted)
          .isTrue();
    }
  }

  private static JsonNode normalized(JsonNode point) {
    ObjectNode copy = point.deepCopy();
    if (point.path("vector").isArray()) {
      copy.putObject("vector").set("", point.get("vector"));
    }
    return copy.put("id", point.get("id").asText());
  }

  private static boolean isClose(JsonNode a, JsonNode b) {
    return (a.isFloatingPointNumber() && b.isFloatingPointNumber())
        ? Math.abs(a.asDouble() - b.asDouble()) <= 1e-6 * (1 + Math.abs(b.asDouble()))
        : a.toString().equals(b.toString());
  }
}
