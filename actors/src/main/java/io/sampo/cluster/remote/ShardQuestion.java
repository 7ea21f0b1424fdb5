package io.sampo.cluster.remote;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.collection.routing.Handover;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.ExampleSearch;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.TextSearch;
import io.sampo.storage.shard.VectorSearch;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What one peer asks of another's replica.
 *
 * @param collection identity of the collection
 * @param operation for the text of a time-out
 * @param limitMillis how long it may take
 * @param maxContentBytes see {@link io.sampo.storage.shard.Deadline#maxContentBytes}; {@code null}
 *     = all. Peers of older releases ignore it.
 */
record ShardQuestion(
    UUID collection,
    int shard,
    String operation,
    long limitMillis,
    Ask ask,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long maxContentBytes) {
  ShardQuestion(UUID collection, int shard, String operation, long limitMillis, Ask ask) {
    this(collection, shard, operation, limitMillis, ask, null);
  }

  /** The question itself. */
  sealed interface Ask {
    /**
     * Whether it is a client's read, which only a replica may answer that has everything. Named so
     * that it does not travel as a member.
     */
    default boolean readsForClients() {
      return switch (this) {
        case Points _,
            Retrieve _,
            Scroll _,
            Ordered _,
            Sample _,
            ByExamples _,
            Ranked _,
            Evaluate _,
            Facet _,
            Count _,
            Resolve _,
            Search _,
            Find _,
            Complete _ ->
            true;
        case Metered(var read) -> read.readsForClients();
        case Figures _,
            HowVisible _,
            States _,
            DigestOfAll _,
            Write _,
            Hold _,
            Lacking _,
            Know _,
            Pull _,
            PointCopy _,
            PointJoin _,
            Freeze _,
            Release _,
            TakeFiles _,
            FilesHere _,
            SendChosen _,
            Merge _,
            GivePoints _,
            Clean _ ->
            false;
      };
    }
  }

  /** A read whose response also reports hardware usage. */
  record Metered(Ask read) implements Ask {}

  /** Figures for a report. */
  record Figures() implements Ask {}

  /** Requests the operation up to which the replica has no deferred points. */
  record HowVisible() implements Ask {}

  /** Live points; only peers of the first release ask so. */
  record Points() implements Ask {}

  /** Points by id. */
  record Retrieve(List<PointId> ids, PayloadSelector payload, VectorSelector vectors)
      implements Ask {}

  /** Points by id from one on. */
  record Scroll(
      @Nullable PointId from,
      int limit,
      Filter filter,
      PayloadSelector payload,
      VectorSelector vectors)
      implements Ask {}

  /** Points by a payload value. */
  record Ordered(
      OrderBy order, int limit, Filter filter, PayloadSelector payload, VectorSelector vectors)
      implements Ask {}

  /** Any that match. */
  record Sample(long seed, Filter filter, int limit) implements Ask {}

  /** Best hits by several vectors. */
  record ByExamples(ExampleSearch search) implements Ask {}

  /** Best hits by the words of a text. */
  record Ranked(TextSearch search) implements Ask {}

  /** Points by a formula. */
  record Evaluate(
      Expression formula,
      Payload defaults,
      List<ShardRead.Candidate> candidates,
      @Nullable Float scoreThreshold,
      int limit)
      implements Ask {}

  /** The most frequent values of a field. */
  record Facet(JsonPath key, Filter filter, int limit) implements Ask {}

  /** How many match. */
  record Count(Filter filter, boolean exact) implements Ask {}

  /** Which match. */
  record Resolve(Filter filter) implements Ask {}

  /** All that is known of some points. */
  record States(@Nullable PointId after, int limit) implements Ask {}

  /** What all points come to. */
  record DigestOfAll() implements Ask {}

  /** Best hits. */
  record Search(VectorSearch search) implements Ask {}

  /** Best hits with payload and vectors. */
  record Find(VectorSearch search, PayloadSelector payload, VectorSelector vectors)
      implements Ask {}

  /** Payload and vectors of hits. */
  record Complete(List<ScoredPoint> hits, PayloadSelector payload, VectorSelector vectors)
      implements Ask {}

  /**
   * A write that this peer is to lead.
   *
   * @param timeoutMillis how long the client waits, {@code null} if it did not say
   * @param hops how often it may still be handed on
   * @param handover until when it may begin, {@code null} if nobody else will be asked
   */
  record Write(
      ShardWrite write,
      boolean await,
      WriteOptions.Ordering ordering,
      @Nullable Long timeoutMillis,
      int hops,
      @Nullable Handover handover)
      implements Ask {}

  /**
   * What the other's replica has and the asker's has not.
   *
   * @param known in its binary form
   */
  record Lacking(long asker, byte[] known, long mostBytes) implements Ask {}

  /** Get from that peer's log what the replica lacks. */
  record Pull(long source) implements Ask {}

  /** Take over, or go on to take over, all points of that peer's replica. */
  record PointCopy(long source, long transfer) implements Ask {}

  /** The same for a complete replica, which keeps all that it has. */
  record PointJoin(long source, long transfer) implements Ask {}

  /** Take over, or go on to take over, the files of that peer's replica. */
  record TakeFiles(long source, long transfer) implements Ask {}

  /**
   * Send, or go on to send, points to another shard.
   *
   * @param to the peer that has its replica
   * @param filter which points, see {@link FilterForm}
   */
  record SendChosen(long transfer, int into, long to, String filter) implements Ask {}

  /** Take over what is known of these points. */
  record Merge(List<PointState> points) implements Ask {}

  /** Give, or go on to give, points to the shards that they belong to after that resharding. */
  record GivePoints(long resharding) implements Ask {}

  /** Have the shard forget, or go on to forget, points that belong to others. */
  record Clean() implements Ask {}

  /** Say how much has come of the files that the replica takes over. */
  record FilesHere() implements Ask {}

  /** Keep the replica's files as they are now for that transfer, and say what they are. */
  record Freeze(long transfer) implements Ask {}

  /** Keep them no longer. */
  record Release(long transfer) implements Ask {}

  /** Say when these metadata are known. */
  record Know(long index) implements Ask {}

  /** Say what the replica has. */
  record Hold() implements Ask {}
}
