package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** Writes the replicas of a shard with what each holds. */
public final class ShardReplicasWriter {
  private ShardReplicasWriter() {}

  public static void replicas(List<ReplicaPromotionApi.Replica> replicas, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out, all -> all.objects("replicas", replicas, ShardReplicasWriter::replica));
  }

  private static void replica(ReplicaPromotionApi.Replica replica, JsonObjectWriter fields)
      throws IOException {
    fields
        .field("peer_id", replica.peer().value())
        .field("state", replica.state().label())
        .field("in_sync", replica.isInSync());
    var content = replica.content();
    if (content == null) {
      fields.field("status", replica.alive() ? "unknown" : "down");
    } else if (content.damage() != null) {
      fields.field("status", "set_aside").field("error", content.damage());
    } else {
      fields
          .field("status", "open")
          .field("points_count", content.points())
          .optional("last_write", Objects.toString(content.lastWrite(), null))
          .field("operations_behind", replica.behind());
    }
  }
}
