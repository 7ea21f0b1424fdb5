package io.sampo.storage.segment;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Encodes a {@link Manifest} as JSON, wrapped in an object with its CRC32C. */
public final class ManifestCodec {
  /** The current format version. Increment it when older releases cannot read the output. */
  private static final long FORMAT = 4;

  /** The last format in which operation numbers always equal WAL positions. */
  private static final long FORMAT_WITHOUT_SHIFT = 2;

  /** The first format, which has neither tombstones nor per-field write timestamps. */
  private static final long OLDEST_FORMAT = 1;

  private static final String BEFORE_CHECKSUM = "{\"crc32c\":\"";
  private static final String BEFORE_BODY = "\",\"shard\":";
  private static final String AFTER_BODY = "}";
  private static final int CHECKSUM_CHARS = 8;
  private static final int BODY_AT =
      BEFORE_CHECKSUM.length() + CHECKSUM_CHARS + BEFORE_BODY.length();

  private ManifestCodec() {}

  public static byte[] encode(Manifest manifest) {
    var body = new ByteArrayOutputStream();
    try (var json = Payloads.JSON.createGenerator(body)) {
      write(manifest, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var file = new ByteArrayOutputStream();
    file.writeBytes(before(body.toByteArray()));
    file.writeBytes(body.toByteArray());
    file.writeBytes(AFTER_BODY.getBytes(StandardCharsets.US_ASCII));
    return file.toByteArray();
  }

  /**
   * Returns the start of the JSON object that wraps a manifest, including the manifest's checksum.
   */
  private static byte[] before(byte[] body) {
    return (BEFORE_CHECKSUM + checksum(body) + BEFORE_BODY).getBytes(StandardCharsets.US_ASCII);
  }

  private static String checksum(byte[] body) {
    return "%08x".formatted(Crc32c.of(body));
  }

  private static void write(Manifest manifest, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeNumberField("format", FORMAT);
    json.writeNumberField("operation", manifest.operation());
    json.writeNumberField("shift", manifest.shift());
    json.writeStringField("replica_state", base64(manifest.replicaState()));
    json.writeNumberField("next_segment", manifest.nextSegment());
    json.writeNumberField("next_vector", manifest.schema().nextNumber());
    writeVectors(manifest.schema().fields(), json);
    writeVersions(manifest.schema().versions(), json);
    json.writeArrayFieldStart("indexes");
    for (var index : manifest.indexes()) {
      json.writeString(
          base64(OperationCodec.toBytes(index.operation(), index.stamp(), index.number())));
    }
    json.writeEndArray();
    writeSegments("segments", manifest.segments(), json);
    writeSegments("graves", manifest.tombstones(), json);
    json.writeEndObject();
  }

  private static void writeSegments(String name, List<SegmentEntry> segments, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (var segment : segments) {
      json.writeStartObject();
      json.writeNumberField("number", segment.number());
      json.writeBooleanField("sealed", segment.sealed());
      json.writeBooleanField("sorted", segment.sorted());
      writeVectors(segment.vectors(), json);
      writeCounts(segment.counts(), json);
      if (segment.modifierChanged()) {
        json.writeBooleanField("modifier_changed", true);
      }
      var check = segment.check();
      if (check != null) {
        json.writeObjectFieldStart("index_check");
        json.writeNumberField("expected", check.expected());
        json.writeNumberField("found", check.found());
        json.writeNumberField("rebuilt", check.rebuilt());
        json.writeNumberField("failed", check.failed());
        json.writeEndObject();
      }
      json.writeObjectFieldStart("files");
      for (var file : segment.files().extents().entrySet()) {
        json.writeObjectFieldStart(file.getKey());
        json.writeNumberField("length", file.getValue().lengthBytes());
        var id = file.getValue().id();
        if (id != null) {
          json.writeStringField("id", id.toString());
        }
        json.writeArrayFieldStart("crc32c");
        for (var crc : file.getValue().blockCrcs()) {
          json.writeNumber(Integer.toUnsignedLong(crc));
        }
        json.writeEndArray();
        json.writeEndObject();
      }
      json.writeEndObject();
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeCounts(List<Manifest.VectorCount> counts, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart("vector_counts");
    for (var count : counts) {
      json.writeStartObject();
      json.writeNumberField("rows", count.rows());
      json.writeNumberField("first_missing", count.firstMissing());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeVersions(VectorVersions versions, JsonGenerator json)
      throws IOException {
    if (versions.equals(VectorVersions.NONE)) {
      return;
    }
    json.writeObjectFieldStart("vector_versions");
    json.writeNumberField("version", versions.version());
    json.writeNumberField("last_drop", versions.lastDrop());
    json.writeObjectFieldStart("created");
    for (var vector : versions.created().entrySet()) {
      json.writeNumberField(vector.getKey(), vector.getValue());
    }
    json.writeEndObject();
    json.writeEndObject();
  }

  private static void writeVectors(List<VectorField> fields, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart("vectors");
    for (var field : fields) {
      json.writeStartObject();
      json.writeNumberField("number", field.number());
      json.writeStringField("name", field.name());
      if (field.shape()
          instanceof VectorShape.Dense(var size, var distance, var multivector, var datatype)) {
        json.writeNumberField("size", size);
        json.writeStringField("distance", distance.name());
        json.writeBooleanField("multivector", multivector);
        if (datatype != null) {
          json.writeStringField("datatype", datatype.name());
        }
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Decodes the output of {@link #encode}, naming {@code file} in errors. */
  public static Manifest decode(Path file, byte[] content) {
    var end = content.length - AFTER_BODY.length();
    if (end < BODY_AT) {
      throw StorageException.corrupt(file, content.length, "it ends early");
    }
    var body = Arrays.copyOfRange(content, BODY_AT, end);
    if (!Arrays.equals(before(body), Arrays.copyOf(content, BODY_AT))) {
      throw StorageException.corrupt(file, 0, "the checksum differs");
    }
    return parse(file, body);
  }

  private static Manifest parse(Path file, byte[] body) {
    try (var parser = Payloads.JSON.createParser(body)) {
      parser.nextToken();
      return manifest(Members.of(Payloads.valueFromJson(parser)));
    } catch (IOException | RuntimeException e) {
      throw StorageException.corrupt(file, BODY_AT, e.toString());
    }
  }

  /**
   * Decodes a manifest in which one bit may have flipped. Returns empty after worse damage.
   *
   * @param correct makes bytes match a checksum, and returns false if it cannot
   */
  public static Optional<Manifest> decodeDamaged(
      Path file, byte[] content, BiPredicate<byte[], Integer> correct) {
    int end = content.length - AFTER_BODY.length();
    if (end < BODY_AT) {
      return Optional.empty();
    }
    var body = Arrays.copyOfRange(content, BODY_AT, end);
    var stored =
        new String(content, BEFORE_CHECKSUM.length(), CHECKSUM_CHARS, StandardCharsets.ISO_8859_1);
    var actual = checksum(body);
    long wrongDigits =
        IntStream.range(0, CHECKSUM_CHARS)
            .filter(i -> stored.charAt(i) != actual.charAt(i))
            .count();
    try {
      return wrongDigits <= 1 || correct.test(body, Integer.parseUnsignedInt(stored, 16))
          ? Optional.of(parse(file, body))
          : Optional.empty();
    } catch (NumberFormatException | StorageException _) {
      return Optional.empty();
    }
  }

  /** Decodes an untrusted manifest from another node and runs {@link ManifestValidator} on it. */
  public static Manifest decodeCopy(Path file, byte[] content) {
    var manifest = decode(file, content);
    try {
      ManifestValidator.check(manifest);
    } catch (IllegalArgumentException e) {
      throw StorageException.corrupt(file, BODY_AT, String.valueOf(e.getMessage()));
    }
    return manifest;
  }

  private static Manifest manifest(Members members) {
    var format = members.number("format");
    if (format < OLDEST_FORMAT || format > FORMAT) {
      throw new IllegalArgumentException("format " + format + " is not known");
    }
    var indexes = new ArrayList<LoggedOperation>();
    for (var index : members.list("indexes")) {
      indexes.add(
          OperationCodec.read(ByteBuffer.wrap(Base64.getDecoder().decode(String.valueOf(index)))));
    }
    return new Manifest(
        members.number("operation"),
        format <= FORMAT_WITHOUT_SHIFT ? 0 : members.number("shift"),
        Base64.getDecoder().decode(members.text("replica_state")),
        Math.toIntExact(members.number("next_segment")),
        new VectorSchema(
            vectors(members), Math.toIntExact(members.number("next_vector")), versions(members)),
        indexes,
        segments(members.list("segments"), members),
        format == OLDEST_FORMAT ? List.of() : segments(members.list("graves"), members));
  }

  private static VectorVersions versions(Members manifest) {
    if (!manifest.values.containsKey("vector_versions")) {
      return VectorVersions.NONE;
    }
    var members = Members.of(manifest.require("vector_versions"));
    var created = new HashMap<String, Long>();
    Members.of(members.require("created"))
        .values
        .forEach((name, index) -> created.put((String) name, (Long) index));
    return new VectorVersions(members.number("version"), members.number("last_drop"), created);
  }

  private static List<SegmentEntry> segments(List<?> entries, Members shard) {
    var segments = new ArrayList<SegmentEntry>();
    for (var entry : entries) {
      segments.add(segment(Members.of(entry), shard));
    }
    return segments;
  }

  private static SegmentEntry segment(Members members, Members shard) {
    var extents = new HashMap<String, FileLengthAndChecksums>();
    var files = Members.of(members.values.get("files"));
    for (var entry : files.values.entrySet()) {
      var file = Members.of(entry.getValue());
      extents.put(
          (String) entry.getKey(),
          new FileLengthAndChecksums(
              file.number("length"),
              file.list("crc32c").stream().map(crc -> ((Number) crc).intValue()).toList(),
              file.values.containsKey("id") ? UUID.fromString(file.text("id")) : null));
    }
    return new SegmentEntry(
        Math.toIntExact(members.number("number")),
        members.flag("sealed"),
        members.flag("sorted"),
        vectors(members),
        new SegmentFiles(extents),
        members.values.containsKey("vector_counts")
            ? members.list("vector_counts").stream().map(count -> count(Members.of(count))).toList()
            : List.of(),
        members.values.containsKey("modifier_changed") || hasOtherModifier(members, shard),
        members.values.containsKey("index_check")
            ? check(Members.of(members.require("index_check")))
            : null);
  }

  private static IndexCheck check(Members members) {
    return new IndexCheck(
        members.number("expected"),
        members.number("found"),
        members.number("rebuilt"),
        members.number("failed"));
  }

  /** Only the manifests of 0.6.0 and earlier name the modifiers of sparse vectors. */
  private static boolean hasOtherModifier(Members segment, Members shard) {
    for (var entry : segment.list("vectors")) {
      var field = Members.of(entry).values;
      for (var other : shard.list("vectors")) {
        var current = Members.of(other).values;
        if (Objects.equals(field.get("number"), current.get("number"))
            && !Objects.equals(field.get("modifier"), current.get("modifier"))) {
          return true;
        }
      }
    }
    return false;
  }

  private static Manifest.VectorCount count(Members members) {
    return new Manifest.VectorCount(
        Math.toIntExact(members.number("rows")), Math.toIntExact(members.number("first_missing")));
  }

  private static List<VectorField> vectors(Members members) {
    var fields = new ArrayList<VectorField>();
    for (var entry : members.list("vectors")) {
      var field = Members.of(entry);
      var datatype = field.optional(Datatype.class, "datatype");
      fields.add(
          new VectorField(
              Math.toIntExact(field.number("number")),
              field.text("name"),
              field.values.containsKey("size")
                  ? new VectorShape.Dense(
                      Math.toIntExact(field.number("size")),
                      Distance.valueOf(field.text("distance")),
                      field.flag("multivector"),
                      datatype)
                  : new VectorShape.Sparse()));
    }
    return fields;
  }

  /** A JSON object whose getters throw on a missing or mistyped member. */
  private record Members(Map<?, ?> values) {
    static Members of(@Nullable Object value) {
      if (value instanceof Map<?, ?> map) {
        return new Members(map);
      }
      throw new IllegalArgumentException(value + " should be an object");
    }

    private Object require(String name) {
      var value = values.get(name);
      if (value == null) {
        throw new IllegalArgumentException(name + " is missing");
      }
      return value;
    }

    long number(String name) {
      return (Long) require(name);
    }

    String text(String name) {
      return (String) require(name);
    }

    boolean flag(String name) {
      return (Boolean) require(name);
    }

    List<?> list(String name) {
      return (List<?>) require(name);
    }

    <E extends Enum<E>> @Nullable E optional(Class<E> type, String name) {
      return values.containsKey(name) ? Enum.valueOf(type, text(name)) : null;
    }
  }
}
