package io.sampo.node;

import static io.sampo.node.QdrantFixtures.assertSamePoints;
import static io.sampo.node.QdrantFixtures.bytes;
import static io.sampo.node.QdrantFixtures.compressed;
import static io.sampo.node.QdrantFixtures.expected;
import static io.sampo.node.QdrantFixtures.patched;
import static io.sampo.node.QdrantFixtures.points;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.http.json.request.QdrantJsonReader;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files that Qdrant wrote, intact and damaged. It is here because it needs REST parsers. */
class QdrantStorageReaderTest {
  @TempDir Path folder;

  private Path file(byte[] content) throws IOException {
    return Files.write(folder.resolve("source"), content);
  }

  private void assertRejected(byte[] archive, String... messageParts) {
    assertThatThrownBy(() -> points(file(archive)))
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageContainingAll(messageParts);
  }

  @Test
  void readsAStorageFolderWithItsAliases() throws Exception {
    var source = file(compressed("storage.tar"));

    var collections = QdrantFixtures.read(source);

    assertThat(collections).containsOnlyKeys("keyed", "named", "plain");
    for (var name : collections.keySet()) {
      assertSamePoints(collections.get(name), expected(name).get("points"));
    }
    var scratch = folder.resolve("scratch");
    try (var data =
        QdrantStorageReader.open(
            source, List.of(), scratch, QdrantJsonReader.INSTANCE, Reservation.UNLIMITED)) {
      assertThat(data.aliases()).isEqualTo(Map.of("today", "plain"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"edge-formats", "edge-wal"})
  void readsWhatQdrantEdgeWrote(String name) throws Exception {
    var expected =
        QdrantFixtures.JSON.readTree(new String(bytes(name + ".json"), StandardCharsets.UTF_8));

    assertSamePoints(points(file(compressed(name + ".snapshot"))), expected);
  }

  @Test
  void rejectsEveryTruncation() throws IOException {
    var archive = QdrantFixtures.tar(new SyntheticShard().files(), "");
    for (int length = 0; length < archive.length; length += 256) {
      assertRejected(Arrays.copyOf(archive, length), "cut short");
    }
    var gzip = compressed("plain.snapshot");
    assertRejected(Arrays.copyOf(gzip, gzip.length - 1), "cut short");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "payload_storage_type"  | "before_it_existed" | RocksDB
          "InRamMmap"             | "Memory"            | RocksDB
          ,"storage_type":"mmap"  | ''                  | RocksDB
          "InRamMmap"             | "Tape"              | the vector storage `Tape`
          "mode":"mutable"        | "mode":"log"        | the storage mode `log`
          "LZ4"                   | "xz"                | the compression `xz`
          0.6.0                   | 0.7.0               | the newer segment format 0.7.0
          0.4.2                   | 1.0.0               | the newer collection format 1.0.0
          "float16"               | "float8"            | float8
          "Active"                | "Asleep"            | the replica state `Asleep`
          """)
  void namesAFormatThatItDoesNotRead(String from, String to, String format) throws IOException {
    assertRejected(patched(bytes("named.snapshot"), from, to), format, "sampo import URL");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "shard_number":2          | "shard_number":3          | shard 2 is missing
          "shard_number":2          | "shard_number":1          | more shards than its settings
          "vectors":{"bytes"        | "vectors":{"bites"        | its vectors differ
          "sparse_vectors"          | "sparse_victors"          | its vectors differ
          "vector_data"             | "vector_date"             | its settings lack the vector
          "sparse_vector_data"      | "sparse_vector_date"      | its settings lack the vector
          "Manhattan","datatype"    | "Dot","datatype"          | its vectors differ
          delete_points             | delete_paints             | the checksum of entry 9 differs
          delete_vectors            | delete_victors            | the checksum of entry 11 differs
          {"text":"fox              | ["text":"fox              | a payload is not valid JSON
          payload_storage/page_0    | payload_storage/page_1    | a tar header is invalid
          id_tracker.deleted        | id_tracker.dleeted        | id_tracker.deleted is missing
          mutable_id_tracker.map    | mutable_id_tracker.pam    | mappings in it is damaged
          """)
  void rejectsDamage(String from, String to, String message) throws IOException {
    assertRejected(patched(bytes("named.snapshot"), from, to), message);
  }
}
