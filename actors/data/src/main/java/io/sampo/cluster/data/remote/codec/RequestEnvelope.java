package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A shard request with its target replica and its limits, as sent on the wire.
 *
 * @param operation the name that a timeout error reports
 * @param limitMillis the request timeout
 * @param ask the request
 * @param maxContentBytes the limit on payload and vector bytes in the response; {@code null} means
 *     none.
 * @param lease the view that a read must use; {@code null} for the current one
 */
public record RequestEnvelope(
    UUID collection,
    int shard,
    String operation,
    long limitMillis,
    ShardRequest<?> ask,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long maxContentBytes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ViewLease lease) {
  public RequestEnvelope(
      UUID collection, int shard, String operation, long limitMillis, ShardRequest<?> ask) {
    this(collection, shard, operation, limitMillis, ask, null, null);
  }

  public ReplicaId replica() {
    return new ReplicaId(collection, new ShardId(shard));
  }

  public Duration timeout() {
    return Duration.ofMillis(limitMillis);
  }
}
