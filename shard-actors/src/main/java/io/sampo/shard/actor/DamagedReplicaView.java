package io.sampo.shard.actor;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardView;
import io.sampo.storage.shard.ShardRead;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The read interface of a shard that has no usable replica. Reads fail with an error that names the
 * operation and the reason.
 */
record DamagedReplicaView(String why) implements LocalShardView {
  /** Formats the error exactly as Qdrant does, including the two spaces. */
  static String text(String operation, String why) {
    return "Failed to %s,  %s".formatted(operation, why);
  }

  private RejectedException rejected(ShardRead<?> request) {
    return new RejectedException(new Rejection.Internal(text(name(request), why)));
  }

  private static String name(ShardRead<?> request) {
    return switch (request) {
      case ShardRead.Retrieve _ -> "retrieve";
      case ShardRead.Scroll _,
          ShardRead.OrderedScrollRead _,
          ShardRead.Sample _,
          ShardRead.MatchingIds _,
          ShardRead.ReadPointStates _ ->
          "scroll";
      case ShardRead.Count _ -> "count";
      case ShardRead.ComputeDigest _ -> "Get Info";
      case ShardRead.Facet _ -> "facet";
      case ShardRead.Search _,
          ShardRead.ByExamples _,
          ShardRead.SearchText _,
          ShardRead.EvaluateFormula _,
          ShardRead.LoadContent _ ->
          "search";
    };
  }

  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    return CompletableFuture.failedStage(rejected(request));
  }

  @Override
  public <A> A readSync(ShardRead.SingleThreaded<A> request, Deadline deadline) {
    throw rejected(request);
  }
}
