package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.CollectionInfo.IndexInfo;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.FieldSchema;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes a collection's info, payload indexes, shard keys and point count as JSON. */
public final class CollectionInfoWriter {
  private record UpdateQueue(long length, @Nullable Long deferredPoints) {}

  private record Check(double recall, long rebuilt, long failed) {}

  private CollectionInfoWriter() {}

  public static void count(long count, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(out, response -> response.field("count", count));
  }

  /** Writes the shard keys. Empty means that the collection uses automatic sharding. */
  public static void shardKeys(
      Optional<List<ShardKey>> keys,
      Function<ShardKey, List<PeerId>> placement,
      JsonObjectWriter all)
      throws IOException {
    if (keys.isPresent()) {
      all.array(
          "shard_keys",
          keys.get(),
          (key, one) -> one.field("key", key).unlessEmpty("placement", placement.apply(key)));
    }
  }

  public static void info(CollectionInfo info, JsonObjectWriter members) throws IOException {
    var warnings = info.warnings().stream().map(message -> Map.of("message", message)).toList();
    members
        .field("status", info.status())
        .field("optimizer_status", optimizerStatus(info.optimizerError()))
        .unlessEmpty("warnings", warnings)
        .field("indexed_vectors_count", info.indexedVectorsCount())
        .field("points_count", info.pointsCount())
        .field("segments_count", info.segmentsCount())
        .object("config", info.config(), CollectionConfigWriter::write)
        .map("payload_schema", info.payloadSchema(), JsonPath::text, CollectionInfoWriter::index)
        .field(
            "update_queue",
            new UpdateQueue(
                info.updateQueueLength(), info.defers() ? info.deferredPoints() : null));
    var check = info.indexCheck();
    if (!check.equals(IndexCheck.NONE)) {
      members.field("index_check", new Check(check.recall(), check.rebuilt(), check.failed()));
    }
    var created = info.config().params().createdMicros();
    if (created != null) {
      members.field("created_at", Instant.EPOCH.plus(created, ChronoUnit.MICROS));
    }
  }

  static Object optimizerStatus(@Nullable String error) {
    return error == null ? "ok" : Map.of("error", error);
  }

  /** Returns a payload index as the {@code field_schema} of the request that creates it. */
  public static JsonValueWriter fieldSchema(FieldSchema schema) {
    return schema.withParams()
        ? out -> JsonObjectWriter.object(out, members -> params(schema, members))
        : out -> out.writeString(ApiJson.nameOf(schema.type()));
  }

  private static void index(IndexInfo index, JsonObjectWriter members) throws IOException {
    var schema = index.schema();
    members.field("data_type", schema.type());
    if (schema.withParams()) {
      members.object("params", schema, CollectionInfoWriter::params);
    }
    members.field("points", index.points());
  }

  private static void params(FieldSchema schema, JsonObjectWriter members) throws IOException {
    var params = schema.params();
    members.field("type", schema.type());
    switch (schema.type()) {
      case INTEGER ->
          members
              .field("lookup", params.lookup())
              .field("range", params.range())
              .field("is_principal", params.isPrincipal());
      case FLOAT, DATETIME -> members.optional("is_principal", params.isPrincipal());
      case KEYWORD, UUID ->
          members.optional("is_tenant", params.isTenant()).optional("prefix", params.prefix());
      case TEXT -> {
        if (params.text() != null) {
          text(params.text(), members);
        }
      }
      case GEO, BOOL -> {}
    }
    members
        .optional("on_disk", params.onDisk())
        .optional("memory", params.memory())
        .optional("enable_hnsw", params.enableHnsw())
        .optional("nested", params.nested());
  }

  private static void text(FieldSchema.TextParams text, JsonObjectWriter members)
      throws IOException {
    members
        .optional("tokenizer", text.tokenizer())
        .optional("min_token_len", text.minTokenLen())
        .optional("max_token_len", text.maxTokenLen())
        .optional("lowercase", text.lowercase())
        .optional("ascii_folding", text.asciiFolding())
        .optional("phrase_matching", text.phraseMatching());
    var stopwords = text.stopwords();
    if (stopwords != null && stopwords.shortForm()) {
      members.field("stopwords", stopwords.languages().getFirst());
    } else {
      members.optional(
          "stopwords",
          stopwords,
          (words, given) ->
              given
                  .unlessEmpty("languages", words.languages())
                  .unlessEmpty("custom", words.custom()));
    }
    members
        .optional("stemmer", text.stemmer())
        .optional("scoring", text.ranks() ? Map.of("type", "bm25") : null);
  }
}
