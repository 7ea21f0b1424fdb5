package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.collections.Alias;
import io.sampo.http.json.JsonEnumNames;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.CollectionInfo.IndexInfo;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.FieldSchema;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Writes collection info, collection lists and aliases as JSON. */
public final class CollectionInfoWriter {
  private CollectionInfoWriter() {}

  public static void names(List<String> names, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("collections");
    for (var name : names) {
      JsonObjectWriter.object(out, collection -> collection.field("name", name));
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  public static void exists(boolean exists, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(out, response -> response.field("exists", exists));
  }

  public static void count(long count, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(out, response -> response.field("count", count));
  }

  /** Writes the shard keys. Empty means that the collection uses automatic sharding. */
  public static void shardKeys(
      Optional<List<ShardKey>> keys, Function<ShardKey, List<PeerId>> placement, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    if (keys.isPresent()) {
      out.writeArrayFieldStart("shard_keys");
      for (var key : keys.get()) {
        var peers = placement.apply(key);
        JsonObjectWriter.object(
            out,
            one -> {
              one.field("key", key);
              if (!peers.isEmpty()) {
                out.writeFieldName("placement");
                out.writeArray(peers.stream().mapToLong(PeerId::value).toArray(), 0, peers.size());
              }
            });
      }
      out.writeEndArray();
    }
    out.writeEndObject();
  }

  public static void aliases(List<Alias> aliases, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("aliases");
    for (var alias : aliases) {
      JsonObjectWriter.object(
          out,
          one ->
              one.field("alias_name", alias.name()).field("collection_name", alias.collection()));
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  public static void info(CollectionInfo info, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.field("status", info.status());
          if (info.optimizerError() == null) {
            all.field("optimizer_status", "ok");
          } else {
            all.object("optimizer_status", error -> error.field("error", info.optimizerError()));
          }
          warnings(info.warnings(), out);
          all.field("indexed_vectors_count", info.indexedVectorsCount())
              .field("points_count", info.pointsCount())
              .field("segments_count", info.segmentsCount());
          out.writeFieldName("config");
          CollectionConfigWriter.write(info.config(), out);
          all.object(
              "payload_schema",
              fields -> {
                for (var field : info.payloadSchema().entrySet()) {
                  fields.object(field.getKey().text(), index -> index(field.getValue(), index));
                }
              });
          all.object(
              "update_queue",
              queue ->
                  queue
                      .field("length", info.updateQueueLength())
                      .optional("deferred_points", info.defers() ? info.deferredPoints() : null));
          var created = info.config().params().createdMicros();
          if (created != null) {
            all.field("created_at", Instant.EPOCH.plus(created, ChronoUnit.MICROS).toString());
          }
        });
  }

  private static void warnings(List<String> messages, JsonGenerator out) throws IOException {
    if (messages.isEmpty()) {
      return;
    }
    out.writeArrayFieldStart("warnings");
    for (var message : messages) {
      out.writeStartObject();
      out.writeStringField("message", message);
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  /** Returns a payload index as the {@code field_schema} of the request that creates it. */
  public static JsonValueWriter fieldSchema(FieldSchema schema) {
    return schema.withParams()
        ? out -> JsonObjectWriter.object(out, members -> params(schema, members))
        : out -> out.writeString(JsonEnumNames.of(schema.type()));
  }

  private static void index(IndexInfo index, JsonObjectWriter members) throws IOException {
    var schema = index.schema();
    members.field("data_type", schema.type());
    if (schema.withParams()) {
      members.object("params", params -> params(schema, params));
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
    if (text.stopwords() != null) {
      stopwords(text.stopwords(), members);
    }
    var stemmer = text.stemmer();
    if (stemmer != null) {
      members.object(
          "stemmer",
          given -> given.field("type", stemmer.type()).optional("language", stemmer.language()));
    }
    if (text.ranks()) {
      members.object("scoring", given -> given.field("type", "bm25"));
    }
  }

  private static void stopwords(FieldSchema.Stopwords stopwords, JsonObjectWriter members)
      throws IOException {
    if (stopwords.shortForm()) {
      members.field("stopwords", stopwords.languages().getFirst());
      return;
    }
    members.object(
        "stopwords",
        given -> {
          words(given, "languages", stopwords.languages());
          words(given, "custom", stopwords.custom());
        });
  }

  private static void words(JsonObjectWriter members, String name, List<String> words)
      throws IOException {
    if (words.isEmpty()) {
      return;
    }
    members.out().writeArrayFieldStart(name);
    for (var word : words) {
      members.out().writeString(word);
    }
    members.out().writeEndArray();
  }
}
