package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.api.monitoring.ClusterEvent;
import io.sampo.cluster.api.monitoring.RequestIntervalStats;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.ResponseLatencyHistogram;
import io.sampo.http.json.JsonEnumNames;
import java.io.IOException;
import java.util.List;

/** Writes cluster events and the request history. */
public final class EventAndRequestHistoryWriter {
  private EventAndRequestHistoryWriter() {}

  public static void events(List<ClusterEvent> events, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out, fields -> fields.objects("events", events, EventAndRequestHistoryWriter::event));
  }

  private static void event(ClusterEvent event, JsonObjectWriter fields) throws IOException {
    var change = event.change();
    fields
        .field("id", event.id())
        .field("time", event.time().toString())
        .field("kind", change.kind())
        .field("severity", change.severity())
        .field("message", change.message())
        .field("collection", change.collection())
        .field("shard_id", change.shard())
        .field("peer_id", change.peer());
  }

  public static void history(ClusterWideResult<RequestIntervalStats> history, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        fields -> {
          fields.field("interval_sec", RequestHistory.INTERVAL_SECONDS);
          out.writeArrayFieldStart("missing_peers");
          for (var peer : history.missingPeers()) {
            out.writeNumber(peer.value());
          }
          out.writeEndArray();
          fields.objects("samples", history.items(), EventAndRequestHistoryWriter::interval);
        });
  }

  private static void interval(RequestIntervalStats interval, JsonObjectWriter fields)
      throws IOException {
    fields.field("time", interval.start().toString());
    for (var category : RequestHistory.Category.values()) {
      fields.object(JsonEnumNames.of(category), rates -> rates(interval.of(category), rates));
    }
  }

  private static void rates(ResponseLatencyHistogram counts, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("per_sec", (double) counts.total() / RequestHistory.INTERVAL_SECONDS)
        .field("errors_per_sec", (double) counts.errors() / RequestHistory.INTERVAL_SECONDS)
        .field("p50_ms", counts.quantileMillis(0.5).map(Double::floatValue).orElse(null))
        .field("p99_ms", counts.quantileMillis(0.99).map(Double::floatValue).orElse(null));
  }
}
