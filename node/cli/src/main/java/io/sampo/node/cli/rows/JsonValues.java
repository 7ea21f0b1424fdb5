package io.sampo.node.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Payloads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the values of rows as JSON. A value is null, a {@link Boolean}, {@link Long},
 * {@link BigInteger}, {@link Float}, {@link Double}, {@link String}, {@code float[]}, {@link List}
 * or {@link Map}. A finite {@link RowVector}, a {@link PointId} and a {@link JsonNode} can be
 * written too.
 */
public final class JsonValues {
  /** The most characters in one row, which matches the server's default limit for a request. */
  static final int MAX_ROW_CHARS = 32 << 20;

  /** Also accepts what people and Python write in place of JSON, where the meaning is clear. */
  private static final JsonFactory JSON =
      Payloads.JSON
          .rebuild()
          .streamReadConstraints(
              Payloads.JSON
                  .streamReadConstraints()
                  .rebuild()
                  .maxNestingDepth(2 * Payloads.MAX_DEPTH)
                  .maxStringLength(MAX_ROW_CHARS)
                  .build())
          .enable(
              JsonReadFeature.ALLOW_JAVA_COMMENTS,
              JsonReadFeature.ALLOW_TRAILING_COMMA,
              JsonReadFeature.ALLOW_SINGLE_QUOTES,
              JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  private static final int MAX_QUOTED_CHARS = 40;

  /** A string, which stays as it is, or a constant that JSON spells differently. */
  private static final Pattern PYTHON_TOKEN =
      Pattern.compile("'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|True|False|None");

  private JsonValues() {}

  static JsonParser parser(Reader text) throws IOException {
    return JSON.createParser(text);
  }

  public static JsonGenerator generator(OutputStream out) throws IOException {
    return JSON.createGenerator(out).setRootValueSeparator(null);
  }

  /** Parses a text that holds exactly one value. */
  public static @Nullable Object parse(String text) throws BadValueException {
    try (var parser = JSON.createParser(text)) {
      parser.nextToken();
      var value = read(parser);
      if (parser.nextToken() != null) {
        throw new BadValueException("invalid JSON: more follows after the first value");
      }
      return value;
    } catch (IOException e) {
      throw new BadValueException(describe(e));
    }
  }

  /** Parses a cell that holds JSON, or a list or dictionary as Python prints it. */
  public static @Nullable Object parseCell(String text) throws BadValueException {
    try {
      return parse(text);
    } catch (BadValueException e) {
      if (!text.contains("True") && !text.contains("False") && !text.contains("None")) {
        throw e;
      }
      return parse(
          PYTHON_TOKEN
              .matcher(text)
              .replaceAll(token ->
                  switch (token.group()) {
                    case "True" -> "true";
                    case "False" -> "false";
                    case "None" -> "null";
                    default -> "$0";
                  }));
    }
  }

  /** Returns the parser's complaint, without its advice to programmers. */
  static String describe(IOException failure) {
    var message =
        failure instanceof JsonProcessingException e
            ? e.getOriginalMessage()
            : failure.getMessage();
    return "invalid JSON: "
        + String.valueOf(message)
            .replaceFirst(
                "(?s)( \\((start marker|for \\w+ starting)|: (was expecting \\(JSON|enable )).*",
                "");
  }

  /** Reads the value at the parser's current token. */
  public static @Nullable Object read(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      case START_ARRAY -> {
        var list = new ArrayList<@Nullable Object>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          list.add(read(parser));
        }
        yield list;
      }
      case START_OBJECT -> {
        var map = new LinkedHashMap<String, @Nullable Object>();
        for (var name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
          if (map.containsKey(name)) {
            throw new JsonParseException(parser, "the key " + quote(name) + " appears twice");
          }
          parser.nextToken();
          map.put(name, read(parser));
        }
        yield map;
      }
      case null, default -> Payloads.valueFromJson(parser);
    };
  }

  /** Writes a value. NaN and the infinities, which JSON lacks, become null. */
  public static void write(@Nullable Object value, JsonGenerator out) throws IOException {
    switch (value) {
      case Double number when !Double.isFinite(number) -> out.writeNull();
      case Float number when !Float.isFinite(number) -> out.writeNull();
      case Float number -> out.writeNumber(number);
      case RowVector vector -> writeVector(vector, out);
      case PointId.Num id -> out.writeNumber(id.toString());
      case PointId.Uuid id -> out.writeString(id.toString());
      case JsonNode tree -> JsonMappers.PLAIN.writeTree(out, tree);
      case float[] numbers -> {
        out.writeStartArray();
        for (float number : numbers) {
          if (Float.isFinite(number)) {
            out.writeNumber(number);
          } else {
            out.writeNull();
          }
        }
        out.writeEndArray();
      }
      case List<?> list -> {
        out.writeStartArray();
        for (var element : list) {
          write(element, out);
        }
        out.writeEndArray();
      }
      case Map<?, ?> map -> {
        out.writeStartObject();
        for (var member : map.entrySet()) {
          out.writeFieldName((String) member.getKey());
          write(member.getValue(), out);
        }
        out.writeEndObject();
      }
      case null, default -> Payloads.valueToJson(value, out);
    }
  }

  private static void writeVector(RowVector vector, JsonGenerator out) throws IOException {
    switch (vector) {
      case RowVector.Dense(var values) -> {
        // The generator writes the separator and its buffer, and the formatter continues in its
        // stream.
        out.writeRawValue("");
        out.flush();
        VectorFormatter.write(values, (OutputStream) out.getOutputTarget());
      }
      case RowVector.Multi(var parts) ->
          write(parts.stream().map(RowVector.Dense::new).toList(), out);
      case RowVector.Sparse(var indices, var values) ->
          write(Map.of("indices", indices, "values", new RowVector.Dense(values)), out);
    }
  }

  public static byte[] toBytes(@Nullable Object value) {
    var bytes = new ByteArrayOutputStream(Math.clamp(estimateBytes(value), 0, MAX_ROW_CHARS));
    try (var out = generator(bytes)) {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  public static String toText(@Nullable Object value) {
    return new String(toBytes(value), UTF_8);
  }

  /** Estimates the size of a value's JSON. */
  public static long estimateBytes(@Nullable Object value) {
    return switch (value) {
      case String text -> 3 + text.length() * 5L / 4;
      case PointId.Uuid id -> estimateBytes(id.toString());
      case float[] numbers -> 2 + 14L * numbers.length;
      case RowVector.Sparse(var indices, var values) ->
          estimateBytes(indices) + estimateBytes(values);
      case RowVector vector -> estimateBytes(vector.parts());
      case List<?> list -> 2 + list.stream().mapToLong(JsonValues::estimateBytes).sum();
      case Map<?, ?> map -> {
        long bytes = 2;
        for (var member : map.entrySet()) {
          bytes += estimateBytes(member.getKey()) + estimateBytes(member.getValue());
        }
        yield bytes;
      }
      case null, default -> 16;
    };
  }

  /** Returns the members of an object, or null for any other value. */
  @SuppressWarnings("unchecked") // the keys of all maps among the values are strings
  public static @Nullable Map<String, @Nullable Object> asObject(@Nullable Object value) {
    return value instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : null;
  }

  /** Returns the start of a value, for a message. */
  public static String quote(@Nullable Object value) {
    var text =
        value instanceof String || value instanceof Number ? value.toString() : toText(value);
    var start = ErrorTextTruncator.start(text, MAX_QUOTED_CHARS);
    return value instanceof String ? "'" + start + "'" : start;
  }
}
