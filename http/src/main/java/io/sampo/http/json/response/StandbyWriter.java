package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.standby.Difference;
import io.sampo.cluster.standby.LinkStatus;
import java.io.IOException;
import java.util.List;

/** Writes the state of a standby. */
public final class StandbyWriter {
  private static final double MILLIS_PER_SECOND = 1_000;

  private StandbyWriter() {}

  public static void status(LinkStatus status, JsonGenerator out) throws IOException {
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
          if (status.remote() != null) {
            fields.objects("differences", status.differences(), StandbyWriter::difference);
          }
          names("selected", status.selected(), out);
          names("own_collections", status.ownCollections(), out);
        });
  }

  private static void names(String field, List<String> names, JsonGenerator out)
      throws IOException {
    if (!names.isEmpty()) {
      out.writeFieldName(field);
      out.writeArray(names.toArray(String[]::new), 0, names.size());
    }
  }

  private static void difference(Difference difference, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("kind", difference.kind())
        .field("name", difference.name())
        .field("description", difference.description())
        .optional("remedy", difference.remedy());
  }

  private static void copy(LinkStatus.Copy copy, JsonObjectWriter fields) throws IOException {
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
