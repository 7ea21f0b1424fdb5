package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.ProtoFields.set;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Collections.PayloadIndexParams.IndexParamsCase;
import io.sampo.proto.Points;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.TextIndexLanguages;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps payload index parameters between protobuf and the model. */
public final class PayloadIndexMapper {
  private static final String SNOWBALL = "snowball";
  private static final String NO_STEMMER = "none";

  private PayloadIndexMapper() {}

  public static FieldSchema schema(Points.CreateFieldIndexCollection create) {
    if (!create.hasFieldType()) {
      throw new InvalidArgumentException("cannot convert field_type");
    }
    var type = ProtoFields.require(create, "field_type", FieldType.class);
    return create.hasFieldIndexParams()
        ? new FieldSchema(type, true, params(type, create.getFieldIndexParams()))
        : FieldSchema.of(type);
  }

  private static Params params(FieldType type, Collections.PayloadIndexParams params) {
    if (params.getIndexParamsCase() == IndexParamsCase.INDEXPARAMS_NOT_SET) {
      throw new InvalidArgumentException("Malformed payload schema");
    }
    if (!params.hasField(field(type))) {
      throw new InvalidArgumentException(
          "field_type and field_index_params are of different types");
    }
    var typed = (Message) params.getField(field(type));
    var nested = ProtoFields.getIfDeclared(typed, "nested", String.class);
    return new Params(
        flag(typed, "on_disk"),
        ProtoFields.getIfDeclared(typed, "memory", Memory.class),
        flag(typed, "enable_hnsw"),
        flag(typed, "is_tenant"),
        ProtoFields.getIfDeclared(typed, "prefix", Message.class) == null ? null : true,
        flag(typed, "lookup"),
        flag(typed, "range"),
        flag(typed, "is_principal"),
        type == FieldType.TEXT ? text(params.getTextIndexParams()) : null,
        nested == null ? null : JsonPathMapper.path(nested).each().text());
  }

  private static @Nullable Boolean flag(Message typed, String name) {
    return ProtoFields.getIfDeclared(typed, name, Boolean.class);
  }

  /** Each type has a message of its own, and those name their common parameters alike. */
  private static FieldDescriptor field(FieldType type) {
    return Collections.PayloadIndexParams.getDescriptor()
        .findFieldByName(type.name().toLowerCase(Locale.ROOT) + "_index_params");
  }

  private static TextParams text(Collections.TextIndexParams p) {
    return ProtoFields.read(
        p, TextParams.class, Map.of("scoring", () -> p.hasScoring() ? true : null));
  }

  static Stopwords stopwords(Collections.StopwordsSet stopwords) {
    var languages =
        stopwords.getLanguagesList().stream()
            .map(name -> language(name, TextIndexLanguages.STOPWORDS));
    return new Stopwords(false, languages.toList(), stopwords.getCustomList());
  }

  static Stemmer stemmer(Collections.StemmingAlgorithm stemmer) {
    if (stemmer.hasSnowball()) {
      return new Stemmer(
          SNOWBALL, language(stemmer.getSnowball().getLanguage(), TextIndexLanguages.SNOWBALL));
    }
    if (stemmer.hasDisabled()) {
      return new Stemmer(NO_STEMMER, null);
    }
    throw new InvalidArgumentException("Malformed stemming algorithm");
  }

  private static String language(String text, Map<String, String> names) {
    var name = names.get(text.toLowerCase(Locale.ROOT));
    if (name == null) {
      throw new InvalidArgumentException("unknown language: " + text);
    }
    return name;
  }

  /** Maps an index's parameters to their message. Unset parameters stay unset. */
  static Collections.PayloadIndexParams params(FieldSchema schema) {
    var params = schema.params();
    var result = Collections.PayloadIndexParams.newBuilder();
    var typed = result.newBuilderForField(field(schema.type()));
    put(typed, "on_disk", params.onDisk());
    put(typed, "enable_hnsw", params.enableHnsw());
    put(typed, "is_tenant", params.isTenant());
    put(typed, "lookup", params.lookup());
    put(typed, "range", params.range());
    put(typed, "is_principal", params.isPrincipal());
    put(typed, "nested", params.nested());
    put(typed, "memory", params.memory());
    if (Boolean.TRUE.equals(params.prefix())) {
      put(typed, "prefix", Collections.KeywordPrefixParams.getDefaultInstance());
    }
    if (typed instanceof Collections.TextIndexParams.Builder text) {
      text(schema.text(), text);
    }
    return result.setField(field(schema.type()), typed.build()).build();
  }

  /** Sets a parameter, unless it is unset or this type of index does not have it. */
  private static void put(Message.Builder typed, String name, @Nullable Object value) {
    if (typed.getDescriptorForType().findFieldByName(name) != null) {
      ProtoFields.put(typed, name, value);
    }
  }

  private static void text(TextParams text, Collections.TextIndexParams.Builder p) {
    p.setTokenizer(Collections.TokenizerType.Word);
    ProtoFields.write(text, p, "stopwords", "stemmer", "scoring");
    set(
        text.stopwords(),
        stopwords ->
            p.getStopwordsBuilder()
                .addAllLanguages(stopwords.languages())
                .addAllCustom(stopwords.custom()));
    set(text.stemmer(), stemmer -> stemmer(stemmer, p.getStemmerBuilder()));
    if (text.ranks()) {
      p.setScoring(Collections.TextScoringParams.getDefaultInstance());
    }
  }

  private static void stemmer(Stemmer stemmer, Collections.StemmingAlgorithm.Builder result) {
    if (stemmer.language() == null) {
      result.setDisabled(Collections.DisabledStemmer.getDefaultInstance());
    } else {
      result.getSnowballBuilder().setLanguage(stemmer.language());
    }
  }
}
