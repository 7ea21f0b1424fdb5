package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.field.VectorSchema;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestCodecTest {
  private static final Path FILE = Path.of(Manifest.NAME);

  private static final String FULL =
      """
      {"format":4,"operation":7,"shift":2,"replica_state":"AQ==","next_segment":3,"next_vector":2,\
      "vectors":[{"number":0,"name":"é😀","size":4,"distance":"COSINE","multivector":false,\
      "datatype":"UINT8"},{"number":1,"name":"words"}],\
      "vector_versions":{"version":9,"last_drop":8,"created":{"words":9}},"indexes":[],\
      "segments":[{"number":1,"sealed":true,"sorted":false,"vectors":[{"number":1,"name":"words"}],\
      "vector_counts":[{"rows":5,"first_missing":2}],"modifier_changed":true,\
      "index_check":{"expected":10,"found":9,"rebuilt":1,"failed":0},\
      "files":{"rows":{"length":80,"id":"00000000-0000-0001-0000-000000000002",\
      "crc32c":[4294967295]}}}],\
      "graves":[{"number":2,"sealed":false,"sorted":true,"vectors":[],"vector_counts":[],\
      "files":{"rows":{"length":0,"crc32c":[]}}}]}\
      """;

  private static byte[] wrapped(String body) {
    var crc = new CRC32C();
    crc.update(body.getBytes(StandardCharsets.UTF_8));
    return "{\"crc32c\":\"%08x\",\"shard\":%s}"
        .formatted(crc.getValue(), body)
        .getBytes(StandardCharsets.UTF_8);
  }

  private static Manifest manifest(List<Manifest.SegmentEntry> tombstones) {
    return new Manifest(
        7,
        0,
        new byte[] {1},
        3,
        VectorSchema.of(List.of()),
        List.of(),
        List.of(new Manifest.SegmentEntry(1, false, false, List.of(), new SegmentFiles(Map.of()))),
        tombstones);
  }

  @Test
  void tombstonesComeBack() {
    var tombstones =
        List.of(new Manifest.SegmentEntry(2, true, true, List.of(), new SegmentFiles(Map.of())));
    assertThat(ManifestCodec.decode(FILE, ManifestCodec.encode(manifest(tombstones))))
        .usingRecursiveComparison()
        .isEqualTo(manifest(tombstones));
  }

  @Test
  void everyMemberIsWrittenAsItWasRead() {
    var file = wrapped(FULL);

    assertThat(ManifestCodec.encode(ManifestCodec.decode(FILE, file))).isEqualTo(file);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "format":4,     | "format":5,
          "operation":7,  | ''
          "operation":7,  | "operation":"7",
          "operation":7,  | "operation":7.5,
          "shift":2,      | ''
          "indexes":[],   | ''
          "graves":       | "other":
          "sealed":true,  | ''
          "name":"words"  | "other":1
          "size":4,       | "size":4294967300,
          "COSINE"        | 0
          "multivector"   | "other"
          "last_drop":8,  | ''
          """)
  void aMissingOrMistypedMemberIsDamage(String member, String replacement) {
    var file = wrapped(FULL.replace(member, replacement));

    assertThatExceptionOfType(StorageException.class)
        .isThrownBy(() -> ManifestCodec.decode(FILE, file))
        .matches(StorageException::isCorrupt);
  }

  @Test
  void aManifestFromBeforeTombstonesIsRead() {
    var now = new String(ManifestCodec.encode(manifest(List.of())), StandardCharsets.UTF_8);
    var body =
        now.substring(now.indexOf("\"shard\":") + 8, now.length() - 1)
            .replace("\"format\":4", "\"format\":1")
            .replace(",\"graves\":[]", "")
            .replace(",\"shift\":0", "")
            .replace(",\"vector_counts\":[]", "");

    assertThat(ManifestCodec.decode(FILE, wrapped(body)))
        .usingRecursiveComparison()
        .isEqualTo(manifest(List.of()));
  }
}
