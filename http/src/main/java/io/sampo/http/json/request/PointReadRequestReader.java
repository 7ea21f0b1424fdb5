package io.sampo.http.json.request;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ShardId;
import org.jspecify.annotations.Nullable;

/** Reads retrieve, scroll and count requests. */
public final class PointReadRequestReader {
  private PointReadRequestReader() {}

  public static PointRead.Retrieve retrieve(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "PointRequest");
    return new PointRead.Retrieve(
        fields.required("ids", IdReader::list),
        PayloadVectorSelectorReader.payload(fields, PayloadSelector.NONE),
        PayloadVectorSelectorReader.vectors(fields),
        QueryReader.shardKey(fields));
  }

  public static PointRead.Scroll scroll(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "ScrollRequest");
    var place = at.member("scroll_request");
    return new PointRead.Scroll(
        fields.optional("offset", IdReader::id),
        fields.optional("limit", JsonValueConverters::smallCount, place, ValidationRule.atLeast(1)),
        QueryReader.filter(fields, place),
        PayloadVectorSelectorReader.payload(fields, PayloadSelector.ALL),
        PayloadVectorSelectorReader.vectors(fields),
        fields.optional("order_by", QueryReader::orderBy),
        QueryReader.shardKey(fields));
  }

  public static PointRead.Count count(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "CountRequest");
    return new PointRead.Count(
        QueryReader.filter(fields, at.member("count_request")),
        fields.or("exact", JsonValueConverters::bool, true),
        QueryReader.shardKey(fields));
  }

  /**
   * Reads {@code hash_ring_filter}: the shard whose hash range limits the read; {@code null} if
   * absent.
   */
  public static @Nullable ShardId hashRingFilter(Json json) {
    return JsonObjectAccessor.of(json, "WithFilter")
        .optional(
            "hash_ring_filter",
            filter ->
                new ShardId(
                    JsonObjectAccessor.of(filter, "HashRingFilter")
                        .required("expected_shard_id", JsonValueConverters::u32)));
  }
}
