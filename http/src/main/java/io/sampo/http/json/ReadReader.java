package io.sampo.http.json;

import io.sampo.cluster.collection.api.Rule;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ReadRequest;

/** Reads retrieve, scroll and count requests. */
public final class ReadReader {
  private ReadReader() {}

  public static ReadRequest.Retrieve retrieve(Json json, At at) {
    var fields = Fields.of(json, "PointRequest");
    return new ReadRequest.Retrieve(
        fields.required("ids", Ids::list),
        Selectors.payload(fields, PayloadSelector.NONE),
        Selectors.vectors(fields),
        QueryReader.shardKey(fields));
  }

  public static ReadRequest.Scroll scroll(Json json, At at) {
    var fields = Fields.of(json, "ScrollRequest");
    var place = at.member("scroll_request");
    return new ReadRequest.Scroll(
        fields.optional("offset", Ids::id),
        fields.optional("limit", Read::smallCount, place, Rule.atLeast(1)),
        QueryReader.filter(fields, place),
        Selectors.payload(fields, PayloadSelector.ALL),
        Selectors.vectors(fields),
        fields.optional("order_by", QueryReader::orderBy),
        QueryReader.shardKey(fields));
  }

  public static ReadRequest.Count count(Json json, At at) {
    var fields = Fields.of(json, "CountRequest");
    return new ReadRequest.Count(
        QueryReader.filter(fields, at.member("count_request")),
        fields.or("exact", Read::bool, true),
        QueryReader.shardKey(fields));
  }
}
