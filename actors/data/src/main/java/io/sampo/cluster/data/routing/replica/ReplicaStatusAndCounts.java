package io.sampo.cluster.data.routing.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.shard.handle.ReplicaStats;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.IndexCheck;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one shard, which collection info aggregates.
 *
 * @param optimizerError the error of the last optimization, or {@code null}
 * @param pending updates that are not visible yet
 * @param indexedPoints indexed points per payload index path
 * @param deferred points whose latest version is hidden until it is indexed
 * @param vectorBytes the vector size of live points
 * @param payloadBytes the payload size of live points
 * @param indexCheck {@code null} from a peer of 0.6.0
 */
public record ReplicaStatusAndCounts(
    Status status,
    @Nullable String optimizerError,
    long points,
    long indexedVectors,
    long segments,
    long pending,
    Map<String, Long> indexedPoints,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long deferred,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long vectorBytes,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long payloadBytes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable IndexCheck indexCheck) {

  public static ReplicaStatusAndCounts of(ReplicaStats replica) {
    var info = replica.info();
    var indexed = new TreeMap<String, Long>();
    info.indexedPoints().forEach((field, count) -> indexed.merge(field.text(), count, Long::sum));
    return new ReplicaStatusAndCounts(
        replica.isOutdated() ? info.status().outdated() : info.status(),
        info.optimizerError(),
        info.points(),
        info.indexedVectors(),
        info.segments(),
        replica.pendingUpdates(),
        indexed,
        info.deferred(),
        info.vectorBytes(),
        info.payloadBytes(),
        info.indexCheck());
  }
}
