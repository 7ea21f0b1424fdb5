package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.operations.standby.StandbyApi;
import io.sampo.cluster.operations.standby.StandbyStatus;
import java.io.IOException;

/** Writes the state of a standby. */
public final class StandbyWriter {
  private static final double MILLIS_PER_SECOND = 1_000;

  private StandbyWriter() {}

  public static void status(StandbyStatus status, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        fields -> {
          fields
              .field("role", status.remote() == null ? "primary" : "standby")
              .optional("remote", status.remote())
              .field("switching", status.switching())
              .optional("peer_id", status.peer())
              .optional("error", status.error())
              .objects("collections", status.collections(), StandbyWriter::copy);
          if (!status.selected().isEmpty()) {
            out.writeFieldName("selected");
            out.writeArray(status.selected().toArray(String[]::new), 0, status.selected().size());
          }
        });
  }

  private static void copy(StandbyStatus.Copy copy, JsonObjectWriter fields) throws IOException {
    fields
        .field("name", copy.name())
        .field("state", copy.state())
        .optional("lag_sec", copy.lagMillis() == null ? null : copy.lagMillis() / MILLIS_PER_SECOND)
        .field("copied_points", copy.copiedPoints())
        .optional("error", copy.error());
    var unsent = copy.unsent();
    if (unsent != null) {
      fields.object("unsent", writes -> writes.optional("cursor", unsent.cursor()));
    }
  }

  public static void comparison(StandbyApi.Comparison comparison, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        fields ->
            fields
                .field("equal", comparison.digest().equals(comparison.sourceDigest()))
                .field("points_count", comparison.points())
                .field("digest", comparison.digest())
                .field("source_points_count", comparison.sourcePoints())
                .field("source_digest", comparison.sourceDigest()));
  }
}
