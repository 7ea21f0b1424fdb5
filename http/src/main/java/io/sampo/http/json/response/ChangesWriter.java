package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.changes.Change;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.http.json.JsonFragmentWriter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes a page of the change stream. */
public final class ChangesWriter {
  /** The JSON of this many changes is in memory at a time. */
  private static final int FRAGMENT_CHANGES = 256;

  private ChangesWriter() {}

  public static JsonFragmentWriter page(ChangesApi.Page page) {
    return JsonFragmentWriter.of(
            out -> {
              out.writeStartObject();
              out.writeArrayFieldStart("changes");
            })
        .then(changes(page.changes(), 0))
        .then(
            JsonFragmentWriter.of(out -> {
              out.writeEndArray();
              out.writeStringField("cursor", page.cursor());
              out.writeBooleanField("more", page.more());
              out.writeNumberField("pending", page.pending());
              out.writeEndObject();
            }));
  }

  private static JsonFragmentWriter changes(List<Change> changes, int from) {
    return out -> {
      int to = Math.min(changes.size(), from + FRAGMENT_CHANGES);
      for (var change : changes.subList(from, to)) {
        write(change, out);
      }
      return to == changes.size()
          ? null
          : () -> CompletableFuture.completedFuture(changes(changes, to));
    };
  }

  private static void write(Change change, JsonGenerator out) throws IOException {
    out.writeStartObject();
    switch (change) {
      case Change.Upsert(var point) -> {
        out.writeStringField("op", "upsert");
        out.writeFieldName("id");
        PointJsonWriter.id(point.id(), out);
        PointJsonWriter.rest(point.payload(), point.vectors(), point.shardKey(), null, out);
      }
      case Change.Delete(var id, var key) -> {
        out.writeStringField("op", "delete");
        out.writeFieldName("id");
        PointJsonWriter.id(id, out);
        PointJsonWriter.rest(null, null, key, null, out);
      }
      case Change.DeleteShardKey(var key) -> {
        out.writeStringField("op", "delete_shard_key");
        PointJsonWriter.rest(null, null, key, null, out);
      }
    }
    out.writeEndObject();
  }
}
