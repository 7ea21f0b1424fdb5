package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that reads a replica. */
public sealed interface ReadRequest<R> extends ShardRequest<R> {

  /** Returns the request for a read. Two frequent ones have a shorter form of their own. */
  static ReadRequest<?> of(ShardReadRequest<?> read) {
    if (read instanceof ShardReadRequest.Search search && search.isBare()) {
      return new Search(search.search());
    }
    return read instanceof ShardReadRequest.ReadPointStates states
        ? States.of(states)
        : new Read(read);
  }

  /** A shard's own read. On the wire it stands in the place of this record. */
  record Read(ShardReadRequest<?> read) implements ReadRequest<Object> {}

  /** A vector search that returns only ids and scores. */
  record Search(ShardVectorSearchRequest search) implements ReadRequest<List<ScoredPoint>> {}

  /**
   * Requests a page of points with their version stamps, including tombstones.
   *
   * @param stampsOf if set, requests one state without content for each of these ids instead.
   */
  record States(
      @Nullable PointId after,
      int limit,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<PointId> stampsOf)
      implements ReadRequest<List<ReplicatedPoint>> {
    public States(@Nullable PointId after, int limit) {
      this(after, limit, null);
    }

    private static ReadRequest<?> of(ShardReadRequest.ReadPointStates read) {
      if (read.among().equals(Filter.ALL)) {
        return new States(read.after(), read.limit());
      }
      var must = read.among().must();
      if (must != null
          && !must.isEmpty()
          && must.getFirst() instanceof Condition.HasId(var ids)
          && read.equals(ShardReadRequest.ReadPointStates.of(ids))) {
        return new States(null, 0, List.copyOf(ids));
      }
      return new Read(read);
    }
  }

  /**
   * Requests the replica's status and counts.
   *
   * @param awaitsIndexing true if the caller is waiting for the replica's graphs, so that their
   *     build must not wait for more points.
   */
  record GetStats(@JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean awaitsIndexing)
      implements ReadRequest<ReplicaStatusAndCounts> {}

  /** Requests the operation number up to which all of the replica's writes are visible to reads. */
  record GetVisibility() implements ReadRequest<WriteVisibilityWatermark> {}

  /** Runs a read and also reports its hardware usage. */
  record Metered(ReadRequest<?> read) implements ReadRequest<ShardResponse.Metered> {}
}
