package io.sampo.storage.segment;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.payload.Payloads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** Encodes a {@link Manifest} as JSON, wrapped in an object with its CRC32C. */
public final class ManifestCodec {
  private static final String BEFORE_CHECKSUM = "{\"crc32c\":\"";
  private static final String BEFORE_BODY = "\",\"shard\":";
  private static final String AFTER_BODY = "}";
  private static final int CHECKSUM_CHARS = 8;
  private static final int BODY_AT =
      BEFORE_CHECKSUM.length() + CHECKSUM_CHARS + BEFORE_BODY.length();

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(Payloads.JSON.rebuild().build())
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .build();

  private ManifestCodec() {}

  public static byte[] encode(Manifest manifest) {
    var body = JsonMappers.bytes(MAPPER.writer(), ManifestJson.of(manifest));
    var file = new ByteArrayOutputStream();
    file.writeBytes(before(body));
    file.writeBytes(body);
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
    try {
      return MAPPER.readValue(body, ManifestJson.class).toManifest();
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
}
