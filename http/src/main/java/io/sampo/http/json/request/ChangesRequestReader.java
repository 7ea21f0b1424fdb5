package io.sampo.http.json.request;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import java.time.Duration;
import java.util.List;

/** Reads requests for changes. */
public final class ChangesRequestReader {
  private ChangesRequestReader() {}

  /**
   * Reads a request. It rejects unknown fields, because a misspelled cursor would skip changes.
   *
   * @param defaultTimeout applies if the body has none
   */
  public static ChangesApi.Request read(
      Json json, FieldValidationContext at, Duration defaultTimeout) {
    var fields =
        JsonObjectAccessor.of(json, "ChangesRequest")
            .only(
                "cursor",
                "start",
                "limit",
                "timeout",
                "with_payload",
                "with_vector",
                "with_vectors",
                "shard_key");
    var limit =
        fields.optional(
            "limit",
            JsonValueConverters::wholeNumber,
            at,
            ValidationRule.within(1L, ChangesApi.MAX_LIMIT));
    var timeout =
        fields.optional(
            "timeout",
            JsonValueConverters::wholeNumber,
            at,
            ValidationRule.within(0L, ChangesApi.MAX_TIMEOUT_SECONDS));
    return new ChangesApi.Request(
        fields.optional("cursor", JsonValueConverters::text),
        fields.or(
            "start",
            start -> JsonValueConverters.enumValue(start, ChangesApi.Start.class),
            ChangesApi.Start.NOW),
        limit == null ? null : limit.intValue(),
        timeout == null ? defaultTimeout : Duration.ofSeconds(timeout),
        PayloadVectorSelectorReader.payload(fields, PayloadSelector.ALL),
        PayloadVectorSelectorReader.vectors(fields, VectorSelector.ALL),
        fields.optional("shard_key", ChangesRequestReader::keys));
  }

  private static List<ShardKey> keys(Json json) {
    return json instanceof Json.Arr
        ? JsonValueConverters.list(json, IdReader::shardKey)
        : List.of(IdReader.shardKey(json));
  }
}
