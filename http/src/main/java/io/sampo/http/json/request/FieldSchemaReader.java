package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;
import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.TextIndexLanguages;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a request to create a payload index. */
public final class FieldSchemaReader {

  /** A payload index to create. The schema is null if the request has none. */
  public record NewIndex(JsonPath field, @Nullable FieldSchema schema) {}

  private FieldSchemaReader() {}

  public static NewIndex read(Json json, FieldValidationContext at) {
    var fields =
        JsonObjectAccessor.of(json, "CreateFieldIndex").alias("field_schema", "field_type");
    return new NewIndex(
        fields.required("field_name", JsonValueConverters::path),
        fields.optional(
            "field_schema",
            schema ->
                union(
                    "PayloadFieldSchema",
                    schema,
                    value -> schema(value, at.member("field_schema")))));
  }

  private static FieldSchema schema(Json json, FieldValidationContext at) {
    if (json instanceof Json.Text) {
      return FieldSchema.of(JsonValueConverters.enumValue(json, FieldType.class));
    }
    var fields = JsonObjectAccessor.of(json, "PayloadSchemaParams");
    var type = fields.required("type", FieldType.class);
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
    var lookup = optional(integer, fields, "lookup", JsonValueConverters::bool);
    var range = optional(integer, fields, "range", JsonValueConverters::bool);
    if (Objects.equals(lookup, false) && Objects.equals(range, false)) {
      at.member("lookup").reportCustom(RequestValidationLimits.NO_LOOKUP_OR_RANGE);
    }
    return new FieldSchema(
        type,
        true,
        new Params(
            fields.optional("on_disk", JsonValueConverters::bool),
            fields.optional("memory", Memory.class),
            fields.optional("enable_hnsw", JsonValueConverters::bool),
            optional(tenant, fields, "is_tenant", JsonValueConverters::bool),
            optional(type == FieldType.KEYWORD, fields, "prefix", JsonValueConverters::bool),
            lookup,
            range,
            optional(principal, fields, "is_principal", JsonValueConverters::bool),
            type == FieldType.TEXT ? text(fields) : null,
            fields.optional("nested", array -> JsonValueConverters.path(array).each().text())));
  }

  private static <T> @Nullable T optional(
      boolean known,
      JsonObjectAccessor fields,
      String name,
      JsonValueConverters.Converter<T> reader) {
    return known ? fields.optional(name, reader) : null;
  }

  private static TextParams text(JsonObjectAccessor fields) {
    return new TextParams(
        fields.optional("tokenizer", Tokenizer.class),
        fields.optional("min_token_len", JsonValueConverters::count),
        fields.optional("max_token_len", JsonValueConverters::count),
        fields.optional("lowercase", JsonValueConverters::bool),
        fields.optional("ascii_folding", JsonValueConverters::bool),
        fields.optional("phrase_matching", JsonValueConverters::bool),
        fields.optional("stopwords", FieldSchemaReader::stopwords),
        fields.optional("stemmer", FieldSchemaReader::stemmer),
        Objects.equals(fields.optional("scoring", FieldSchemaReader::scoring), true) ? true : null);
  }

  private static boolean scoring(Json json) {
    if (json instanceof Json.Bool(var wanted)) {
      return wanted;
    }
    var type =
        JsonObjectAccessor.of(json, "TextScoringParams")
            .required("type", JsonValueConverters::text);
    if (!type.equals("bm25")) {
      throw new JsonFormatException("unknown variant `" + type + "`, expected `bm25`");
    }
    return true;
  }

  private static Stopwords stopwords(Json json) {
    if (json instanceof Json.Text) {
      return new Stopwords(true, List.of(stopwordLanguage(json)), List.of());
    }
    var fields = JsonObjectAccessor.of(json, "StopwordsSet");
    var languages = fields.optional("languages", listOf(FieldSchemaReader::stopwordLanguage));
    var custom = fields.optional("custom", listOf(JsonValueConverters::text));
    return new Stopwords(
        false, requireNonNullElse(languages, List.of()), requireNonNullElse(custom, List.of()));
  }

  private static Stemmer stemmer(Json json) {
    var fields = JsonObjectAccessor.of(json, "StemmingAlgorithm");
    var type = fields.required("type", JsonValueConverters::text);
    return switch (type) {
      case "none" -> new Stemmer(type, null);
      case "snowball" ->
          new Stemmer(type, fields.required("language", FieldSchemaReader::stemmerLanguage));
      default ->
          throw new JsonFormatException("unknown variant `" + type + "`, expected `snowball`");
    };
  }

  private static String stopwordLanguage(Json json) {
    return language(json, TextIndexLanguages.STOPWORDS);
  }

  private static String stemmerLanguage(Json json) {
    return language(json, TextIndexLanguages.SNOWBALL);
  }

  private static String language(Json json, Map<String, String> names) {
    var text = JsonValueConverters.text(json);
    var name = names.get(text);
    if (name == null) {
      throw new JsonFormatException("unknown variant `" + text + "`, expected a language");
    }
    return name;
  }
}
