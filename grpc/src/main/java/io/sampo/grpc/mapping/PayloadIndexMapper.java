package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.bool;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.number;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.set;

import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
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
    var type = type(create);
    return create.hasFieldIndexParams()
        ? new FieldSchema(type, true, params(type, create.getFieldIndexParams()))
        : FieldSchema.of(type);
  }

  private static FieldType type(Points.CreateFieldIndexCollection create) {
    return switch (create.getFieldType()) {
      case FieldTypeKeyword -> FieldType.KEYWORD;
      case FieldTypeInteger -> FieldType.INTEGER;
      case FieldTypeFloat -> FieldType.FLOAT;
      case FieldTypeGeo -> FieldType.GEO;
      case FieldTypeText -> FieldType.TEXT;
      case FieldTypeBool -> FieldType.BOOL;
      case FieldTypeDatetime -> FieldType.DATETIME;
      case FieldTypeUuid -> FieldType.UUID;
      case UNRECOGNIZED -> throw new InvalidArgumentException("cannot convert field_type");
    };
  }

  private static Params params(FieldType type, Collections.PayloadIndexParams params) {
    var schema =
        switch (params.getIndexParamsCase()) {
          case KEYWORD_INDEX_PARAMS ->
              new FieldSchema(FieldType.KEYWORD, true, keyword(params.getKeywordIndexParams()));
          case INTEGER_INDEX_PARAMS ->
              new FieldSchema(FieldType.INTEGER, true, integer(params.getIntegerIndexParams()));
          case FLOAT_INDEX_PARAMS -> {
            var p = params.getFloatIndexParams();
            yield new FieldSchema(
                FieldType.FLOAT,
                true,
                principal(
                    bool(p.hasOnDisk(), p.getOnDisk()),
                    MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
                    bool(p.hasEnableHnsw(), p.getEnableHnsw()),
                    bool(p.hasIsPrincipal(), p.getIsPrincipal())));
          }
          case DATETIME_INDEX_PARAMS -> {
            var p = params.getDatetimeIndexParams();
            yield new FieldSchema(
                FieldType.DATETIME,
                true,
                principal(
                    bool(p.hasOnDisk(), p.getOnDisk()),
                    MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
                    bool(p.hasEnableHnsw(), p.getEnableHnsw()),
                    bool(p.hasIsPrincipal(), p.getIsPrincipal())));
          }
          case GEO_INDEX_PARAMS -> {
            var p = params.getGeoIndexParams();
            yield new FieldSchema(
                FieldType.GEO,
                true,
                principal(
                    bool(p.hasOnDisk(), p.getOnDisk()),
                    MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
                    bool(p.hasEnableHnsw(), p.getEnableHnsw()),
                    null));
          }
          case BOOL_INDEX_PARAMS -> {
            var p = params.getBoolIndexParams();
            yield new FieldSchema(
                FieldType.BOOL,
                true,
                principal(
                    bool(p.hasOnDisk(), p.getOnDisk()),
                    MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
                    bool(p.hasEnableHnsw(), p.getEnableHnsw()),
                    null));
          }
          case UUID_INDEX_PARAMS -> {
            var p = params.getUuidIndexParams();
            yield new FieldSchema(
                FieldType.UUID,
                true,
                new Params(
                    bool(p.hasOnDisk(), p.getOnDisk()),
                    MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
                    bool(p.hasEnableHnsw(), p.getEnableHnsw()),
                    bool(p.hasIsTenant(), p.getIsTenant()),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null));
          }
          case TEXT_INDEX_PARAMS ->
              new FieldSchema(FieldType.TEXT, true, text(params.getTextIndexParams()));
          case INDEXPARAMS_NOT_SET ->
              throw new InvalidArgumentException("Malformed payload schema");
        };
    if (schema.type() != type) {
      throw new InvalidArgumentException(
          "field_type and field_index_params are of different types");
    }
    return schema.params().within(nested(params));
  }

  /** Returns the index's {@code nested} parameter, the path of an array of objects, or null. */
  private static @Nullable String nested(Collections.PayloadIndexParams params) {
    var typed = (Message) params.getAllFields().values().iterator().next();
    var field = typed.getDescriptorForType().findFieldByName("nested");
    return typed.hasField(field)
        ? JsonPathMapper.path((String) typed.getField(field)).each().text()
        : null;
  }

  private static Params keyword(Collections.KeywordIndexParams p) {
    return new Params(
        bool(p.hasOnDisk(), p.getOnDisk()),
        MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
        bool(p.hasEnableHnsw(), p.getEnableHnsw()),
        bool(p.hasIsTenant(), p.getIsTenant()),
        p.hasPrefix() ? true : null,
        null,
        null,
        null,
        null,
        null);
  }

  private static Params integer(Collections.IntegerIndexParams p) {
    return new Params(
        bool(p.hasOnDisk(), p.getOnDisk()),
        MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
        bool(p.hasEnableHnsw(), p.getEnableHnsw()),
        null,
        null,
        bool(p.hasLookup(), p.getLookup()),
        bool(p.hasRange(), p.getRange()),
        bool(p.hasIsPrincipal(), p.getIsPrincipal()),
        null,
        null);
  }

  private static Params principal(
      @Nullable Boolean onDisk,
      @Nullable Memory memory,
      @Nullable Boolean enableHnsw,
      @Nullable Boolean isPrincipal) {
    return new Params(onDisk, memory, enableHnsw, null, null, null, null, isPrincipal, null, null);
  }

  private static Params text(Collections.TextIndexParams p) {
    return new Params(
        bool(p.hasOnDisk(), p.getOnDisk()),
        MemoryResidencySettingMapper.memory(p.hasMemory(), p.getMemoryValue()),
        bool(p.hasEnableHnsw(), p.getEnableHnsw()),
        null,
        null,
        null,
        null,
        null,
        new TextParams(
            tokenizer(p),
            number(p.hasMinTokenLen(), p.getMinTokenLen()),
            number(p.hasMaxTokenLen(), p.getMaxTokenLen()),
            bool(p.hasLowercase(), p.getLowercase()),
            bool(p.hasAsciiFolding(), p.getAsciiFolding()),
            bool(p.hasPhraseMatching(), p.getPhraseMatching()),
            p.hasStopwords()
                ? new Stopwords(
                    false,
                    p.getStopwords().getLanguagesList().stream()
                        .map(name -> language(name, TextIndexLanguages.STOPWORDS))
                        .toList(),
                    p.getStopwords().getCustomList())
                : null,
            p.hasStemmer() ? stemmer(p.getStemmer()) : null,
            p.hasScoring() ? true : null),
        null);
  }

  private static Tokenizer tokenizer(Collections.TextIndexParams p) {
    return switch (p.getTokenizer()) {
      case Prefix -> Tokenizer.PREFIX;
      case Whitespace -> Tokenizer.WHITESPACE;
      case Word -> Tokenizer.WORD;
      case Multilingual -> Tokenizer.MULTILINGUAL;
      case Code -> Tokenizer.CODE;
      case Unknown, UNRECOGNIZED -> throw new InvalidArgumentException("unknown tokenizer type");
    };
  }

  private static Stemmer stemmer(Collections.StemmingAlgorithm stemmer) {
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

  static Collections.PayloadSchemaType type(FieldType type) {
    return switch (type) {
      case KEYWORD -> Collections.PayloadSchemaType.Keyword;
      case INTEGER -> Collections.PayloadSchemaType.Integer;
      case FLOAT -> Collections.PayloadSchemaType.Float;
      case GEO -> Collections.PayloadSchemaType.Geo;
      case TEXT -> Collections.PayloadSchemaType.Text;
      case BOOL -> Collections.PayloadSchemaType.Bool;
      case DATETIME -> Collections.PayloadSchemaType.Datetime;
      case UUID -> Collections.PayloadSchemaType.Uuid;
    };
  }

  /** Maps an index's parameters to their message. Unset parameters stay unset. */
  static Collections.PayloadIndexParams params(FieldSchema schema) {
    var params = schema.params();
    var result = Collections.PayloadIndexParams.newBuilder();
    switch (schema.type()) {
      case KEYWORD -> {
        var p = result.getKeywordIndexParamsBuilder();
        set(params.isTenant(), p::setIsTenant);
        set(params.onDisk(), p::setOnDisk);
        set(params.enableHnsw(), p::setEnableHnsw);
        if (Boolean.TRUE.equals(params.prefix())) {
          p.setPrefix(Collections.KeywordPrefixParams.getDefaultInstance());
        }
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case INTEGER -> {
        var p = result.getIntegerIndexParamsBuilder();
        set(params.lookup(), p::setLookup);
        set(params.range(), p::setRange);
        set(params.isPrincipal(), p::setIsPrincipal);
        set(params.onDisk(), p::setOnDisk);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case FLOAT -> {
        var p = result.getFloatIndexParamsBuilder();
        set(params.onDisk(), p::setOnDisk);
        set(params.isPrincipal(), p::setIsPrincipal);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case GEO -> {
        var p = result.getGeoIndexParamsBuilder();
        set(params.onDisk(), p::setOnDisk);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case TEXT -> text(params, result.getTextIndexParamsBuilder());
      case BOOL -> {
        var p = result.getBoolIndexParamsBuilder();
        set(params.onDisk(), p::setOnDisk);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case DATETIME -> {
        var p = result.getDatetimeIndexParamsBuilder();
        set(params.onDisk(), p::setOnDisk);
        set(params.isPrincipal(), p::setIsPrincipal);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
      case UUID -> {
        var p = result.getUuidIndexParamsBuilder();
        set(params.isTenant(), p::setIsTenant);
        set(params.onDisk(), p::setOnDisk);
        set(params.enableHnsw(), p::setEnableHnsw);
        MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
        set(params.nested(), p::setNested);
      }
    }

    return result.build();
  }

  private static void text(Params params, Collections.TextIndexParams.Builder p) {
    set(params.onDisk(), p::setOnDisk);
    set(params.enableHnsw(), p::setEnableHnsw);
    MemoryResidencySettingMapper.set(params.memory(), p::setMemory);
    set(params.nested(), p::setNested);
    var text = params.text();
    if (text == null) {
      p.setTokenizer(Collections.TokenizerType.Word);
      return;
    }
    p.setTokenizer(
        switch (text.tokenizer()) {
          case PREFIX -> Collections.TokenizerType.Prefix;
          case WHITESPACE -> Collections.TokenizerType.Whitespace;
          case MULTILINGUAL -> Collections.TokenizerType.Multilingual;
          case CODE -> Collections.TokenizerType.Code;
          case WORD -> Collections.TokenizerType.Word;
          case null -> Collections.TokenizerType.Word;
        });
    set(text.lowercase(), p::setLowercase);
    set(text.minTokenLen(), p::setMinTokenLen);
    set(text.maxTokenLen(), p::setMaxTokenLen);
    set(text.phraseMatching(), p::setPhraseMatching);
    set(text.asciiFolding(), p::setAsciiFolding);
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
