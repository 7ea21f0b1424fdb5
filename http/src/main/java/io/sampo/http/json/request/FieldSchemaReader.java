package io.sampo.http.json.request;

import io.sampo.cluster.data.collection.api.RequestLimits;
import io.sampo.http.json.FormatException;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFields;
import io.sampo.http.json.JsonValues;
import io.sampo.http.json.ValidationPath;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import io.sampo.storage.schema.Languages;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a request to create a payload index. */
public final class FieldSchemaReader {

  /** A payload index to create. The schema is null if the request has none. */
  public record NewIndex(JsonPath field, @Nullable FieldSchema schema) {}

  private FieldSchemaReader() {}

  public static NewIndex read(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "CreateFieldIndex").alias("field_schema", "field_type");
    return new NewIndex(
        fields.required("field_name", PathParser::path),
        fields.optional(
            "field_schema",
            schema ->
                JsonValues.variant(
                    JsonValues.noVariantOf("PayloadFieldSchema"),
                    schema,
                    value -> schema(value, at.member("field_schema")))));
  }

  private static FieldSchema schema(Json json, ValidationPath at) {
    if (json instanceof Json.Text) {
      return FieldSchema.of(JsonValues.enumValue(json, FieldType.class));
    }
    var fields = JsonFields.of(json, "PayloadSchemaParams");
    var type = fields.required("type", word -> JsonValues.enumValue(word, FieldType.class));
    boolean tenant =
        switch (type) {
          case KEYWORD, UUID -> true;
          case INTEGER, FLOAT, GEO, TEXT, BOOL, DATETIME -> false;
        };
    boolean principal =
        switch (type) {
          case INTEGER, FLOAT, DATETIME -> true;
          case KEYWORD, GEO, TEXT, BOOL, UUID -> false;
        };
    boolean integer = type == FieldType.INTEGER;
    var lookup = optional(integer, fields, "lookup", JsonValues::bool);
    var range = optional(integer, fields, "range", JsonValues::bool);
    if (Objects.equals(lookup, false) && Objects.equals(range, false)) {
      at.member("lookup").reportCustom(RequestLimits.NO_LOOKUP_OR_RANGE);
    }
    return new FieldSchema(
        type,
        true,
        new Params(
            fields.optional("on_disk", JsonValues::bool),
            fields.optional("memory", VectorConfigReader::memory),
            fields.optional("enable_hnsw", JsonValues::bool),
            optional(tenant, fields, "is_tenant", JsonValues::bool),
            optional(type == FieldType.KEYWORD, fields, "prefix", JsonValues::bool),
            lookup,
            range,
            optional(principal, fields, "is_principal", JsonValues::bool),
            type == FieldType.TEXT ? text(fields) : null,
            fields.optional("nested", array -> PathParser.path(array).each().text())));
  }

  private static <T> @Nullable T optional(
      boolean known, JsonFields fields, String name, JsonValues.Converter<T> reader) {
    return known ? fields.optional(name, reader) : null;
  }

  private static TextParams text(JsonFields fields) {
    return new TextParams(
        fields.optional("tokenizer", word -> JsonValues.enumValue(word, Tokenizer.class)),
        fields.optional("min_token_len", JsonValues::count),
        fields.optional("max_token_len", JsonValues::count),
        fields.optional("lowercase", JsonValues::bool),
        fields.optional("ascii_folding", JsonValues::bool),
        fields.optional("phrase_matching", JsonValues::bool),
        fields.optional("stopwords", FieldSchemaReader::stopwords),
        fields.optional("stemmer", FieldSchemaReader::stemmer),
        Objects.equals(fields.optional("scoring", FieldSchemaReader::scoring), true) ? true : null);
  }

  private static boolean scoring(Json json) {
    if (json instanceof Json.Bool(var wanted)) {
      return wanted;
    }
    var type = JsonFields.of(json, "TextScoringParams").required("type", JsonValues::text);
    if (!type.equals("bm25")) {
      throw new FormatException("unknown variant `" + type + "`, expected `bm25`");
    }
    return true;
  }

  private static Stopwords stopwords(Json json) {
    if (json instanceof Json.Text) {
      return new Stopwords(true, List.of(stopwordLanguage(json)), List.of());
    }
    var fields = JsonFields.of(json, "StopwordsSet");
    var languages =
        fields.optional("languages", l -> JsonValues.list(l, FieldSchemaReader::stopwordLanguage));
    var custom = fields.optional("custom", words -> JsonValues.list(words, JsonValues::text));
    return new Stopwords(
        false,
        Objects.requireNonNullElse(languages, List.of()),
        Objects.requireNonNullElse(custom, List.of()));
  }

  private static Stemmer stemmer(Json json) {
    var fields = JsonFields.of(json, "StemmingAlgorithm");
    var type = fields.required("type", JsonValues::text);
    return switch (type) {
      case "none" -> new Stemmer(type, null);
      case "snowball" ->
          new Stemmer(type, fields.required("language", FieldSchemaReader::stemmerLanguage));
      default -> throw new FormatException("unknown variant `" + type + "`, expected `snowball`");
    };
  }

  private static String stopwordLanguage(Json json) {
    return language(json, Languages.STOPWORDS);
  }

  private static String stemmerLanguage(Json json) {
    return language(json, Languages.SNOWBALL);
  }

  private static String language(Json json, Map<String, String> names) {
    var text = JsonValues.text(json);
    var name = names.get(text);
    if (name == null) {
      throw new FormatException("unknown variant `" + text + "`, expected a language");
    }
    return name;
  }
}
