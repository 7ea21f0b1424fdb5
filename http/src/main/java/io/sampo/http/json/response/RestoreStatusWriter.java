package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import java.io.IOException;
import java.util.List;

/** Writes the progress of restores as JSON. */
public final class RestoreStatusWriter {
  private RestoreStatusWriter() {}

  public static void list(List<RestoresApi.Status> restores, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (var restore : restores) {
      status(restore, true, out);
    }
    out.writeEndArray();
  }

  /** Writes a restore; {@code withName} is false for a client that may not know of its source. */
  public static void status(RestoresApi.Status status, boolean withName, JsonGenerator out)
      throws IOException {
    var restore = status.restore();
    var job = restore.job();
    out.writeStartObject();
    out.writeStringField("id", job.id().toString());
    out.writeStringField("collection", status.collection());
    var name =
        switch (job.source()) {
          case RestoreEntry.Source.Backup backup -> {
            out.writeStringField("source", "backup");
            yield backup.name();
          }
          case RestoreEntry.Source.Fork fork -> {
            out.writeStringField("source", "collection");
            yield fork.name();
          }
          case RestoreEntry.Source.Archive archive -> {
            out.writeStringField("source", "archive");
            ArchiveWriter.time("at", archive.atMillis(), out);
            yield archive.name();
          }
          case RestoreEntry.Source.Snapshot() -> {
            out.writeStringField("source", "snapshot");
            yield null;
          }
        };
    if (withName && name != null) {
      out.writeStringField("name", name);
    }
    out.writeStringField("stage", restore.stage().label());
    out.writeNumberField("shards_done", restore.step().done());
    out.writeNumberField("shards_total", restore.step().total());
    out.writeNumberField(
        "collections_done", job.position() + (restore.stage() == RestoreStage.FINISHED ? 1 : 0));
    out.writeNumberField("collections_total", job.collections());
    out.writeNumberField("peer_id", restore.step().peer().value());
    out.writeBooleanField("creates_collection", restore.created());
    var error = restore.error();
    if (error != null) {
      out.writeStringField("error", error.text());
    }
    out.writeEndObject();
  }
}
