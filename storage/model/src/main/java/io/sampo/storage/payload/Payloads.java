package io.sampo.storage.payload;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.json.UTF8JsonGenerator;
import io.sampo.storage.model.Payload;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts payloads to and from JSON and Java values. JSON maps to {@code null}, {@link Boolean},
 * {@link Long}, {@link BigInteger} (only above {@code Long.MAX_VALUE}, up to 64 unsigned bits),
 * {@link Double}, {@link String}, {@link List} and {@link Map}. Larger integers become doubles, and
 * the last duplicate member wins.
 */
public final class Payloads {
  /**
   * Maximum nesting depth of a request. Payloads stored by older releases can be thousands of
   * levels deep, so code that reads them must not recurse.
   */
  public static final int MAX_DEPTH = 128;

  /** Maximum length of a JSON number. Values above 10^308 are out of range anyway. */
  private static final int MAX_NUMBER_CHARS = 10_000;

  /**
   * The JSON factory for client traffic: fast numbers, no interning of client-chosen names,
   * unlimited string and name length, UTF-8 for supplementary characters, and Qdrant's nesting
   * limit.
   */
  public static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
          .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(MAX_NUMBER_CHARS)
                  .build())
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .build();

  private Payloads() {}

  /**
   * Reads the object at the parser's {@code START_OBJECT} directly into a payload, and leaves the
   * parser at its end.
   *
   * @throws JsonParseException for an out-of-range float or a lone surrogate
   */
  public static Payload fromJson(JsonParser parser) throws IOException {
    if (!parser.hasToken(JsonToken.START_OBJECT)) {
      throw new JsonParseException(parser, "a payload is an object");
    }
    return new JsonToCbor(parser).payload();
  }

  /** Writes the payload as one JSON object. */
  public static void toJson(Payload payload, JsonGenerator generator) throws IOException {
    copy(new CborReader(payload), generator, generator instanceof UTF8JsonGenerator);
  }

  /** Returns the value at the cursor as JSON text, and advances the cursor. */
  public static String toJsonText(CborReader from) {
    var text = new StringWriter();
    try (var generator = JSON.createGenerator(text)) {
      copy(from, generator, false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  public static Payload encode(Map<String, @Nullable Object> values) {
    if (values.isEmpty()) {
      return Payload.EMPTY;
    }
    var writer = new CborWriter();
    writer.value(values);
    return writer.toPayload();
  }

  public static Map<String, @Nullable Object> decode(Payload payload) {
    return new CborReader(payload).map();
  }

  /** Reads the parser's current value as a Java object, and leaves the parser at its end. */
  public static @Nullable Object valueFromJson(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_NULL -> null;
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> integer(parser);
      case VALUE_NUMBER_FLOAT -> finite(parser);
      case START_ARRAY -> {
        var list = new ArrayList<@Nullable Object>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          list.add(valueFromJson(parser));
        }
        yield list;
      }
      case START_OBJECT -> {
        var map = new LinkedHashMap<String, @Nullable Object>();
        for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
          parser.nextToken();
          map.put(name, valueFromJson(parser));
        }
        yield map;
      }
      case null, default -> throw new JsonParseException(parser, "expected value");
    };
  }

  public static void valueToJson(@Nullable Object value, JsonGenerator generator)
      throws IOException {
    switch (value) {
      case null -> generator.writeNull();
      case String text -> generator.writeString(text);
      case Long number -> generator.writeNumber(number);
      case Integer number -> generator.writeNumber(number);
      case Double number -> generator.writeNumber(number);
      case Boolean bool -> generator.writeBoolean(bool);
      case BigInteger number -> generator.writeNumber(number);
      case Map<?, ?> map -> {
        generator.writeStartObject();
        for (var member : map.entrySet()) {
          generator.writeFieldName((String) member.getKey());
          valueToJson(member.getValue(), generator);
        }
        generator.writeEndObject();
      }
      case List<?> list -> {
        generator.writeStartArray();
        for (var element : list) {
          valueToJson(element, generator);
        }
        generator.writeEndArray();
      }
      default -> throw new IllegalArgumentException("not a JSON value: " + value.getClass());
    }
  }

  private static Object integer(JsonParser parser) throws IOException {
    if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      long value = parser.getLongValue();
      return value == 0 && JsonToCbor.isNegativeZero(parser) ? (Object) (-0.0) : (Object) value;
    }
    var big = parser.getBigIntegerValue();
    if (big.signum() > 0 && big.bitLength() == Long.SIZE) {
      return big;
    }
    return JsonToCbor.finite(parser, big.doubleValue());
  }

  private static double finite(JsonParser parser) throws IOException {
    return JsonToCbor.finite(parser, parser.getDoubleValue());
  }

  private static void copy(CborReader from, JsonGenerator to, boolean utf8) throws IOException {
    var outer = new int[8]; // remaining values of each enclosing container
    int depth = 0;
    int left = copyHead(from, to, utf8);
    while (left >= 0) {
      boolean inObject = to.getOutputContext().inObject();
      if (left == 0) {
        if (inObject) {
          to.writeEndObject();
        } else {
          to.writeEndArray();
        }
        if (depth == 0) {
          return;
        }
        left = outer[--depth];
        continue;
      }
      left--;
      if (inObject) {
        copyName(from, to, utf8);
      }
      int count = copyHead(from, to, utf8);
      if (count >= 0) {
        outer = depth < outer.length ? outer : Arrays.copyOf(outer, 2 * depth);
        outer[depth++] = left;
        left = count;
      }
    }
  }

  private static void copyName(CborReader from, JsonGenerator to, boolean utf8) throws IOException {
    if (!utf8) {
      to.writeFieldName(from.string());
      return;
    }
    int length = from.beginString();
    int start = from.position();
    from.advance(length);
    // As a plain string, a supplementary character in a name would be written as two surrogates.
    to.writeFieldName(
        AsciiText.isPlain(from.bytes(), start, length)
            ? new AsciiText(from.bytes(), start, length)
            : new SerializedString(
                new String(from.bytes(), start, length, StandardCharsets.UTF_8)));
  }

  /**
   * Starts converting the next CBOR value to JSON. For a scalar, writes it and returns -1. For an
   * object or array, writes the opening bracket and returns the number of entries.
   */
  private static int copyHead(CborReader from, JsonGenerator to, boolean utf8) throws IOException {
    switch (from.type()) {
      case NULL -> {
        from.readNull();
        to.writeNull();
      }
      case BOOL -> to.writeBoolean(from.bool());
      case INTEGER -> to.writeNumber(from.integer());
      case UNSIGNED -> to.writeNumber(new BigInteger(Long.toUnsignedString(from.integer())));
      case REAL -> to.writeNumber(from.real());
      case STRING -> {
        if (utf8) {
          int length = from.beginString();
          to.writeUTF8String(from.bytes(), from.position(), length);
          from.advance(length);
        } else {
          to.writeString(from.string());
        }
      }
      case ARRAY -> {
        to.writeStartArray();
        return from.beginArray();
      }
      case MAP -> {
        to.writeStartObject();
        return from.beginMap();
      }
    }
    return -1;
  }
}
