package io.sampo.shard.hosting;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The read interface of a shard that has no usable replica. Reads fail with an error that names the
 * operation and the reason.
 */
record AlwaysFailingShardReader(String reason) implements LocalShardReader {
  /**
   * Formats the error message exactly as Qdrant does. The double space in the text is intentional.
   */
  static String text(String operation, String reason) {
    return "Failed to %s,  %s".formatted(operation, reason);
  }

  private RejectedException rejected(ShardReadRequest<?> request) {
    return RejectedException.internal(text(name(request), reason));
  }

  private static String name(ShardReadRequest<?> request) {
    return switch (request) {
      case ShardReadRequest.Retrieve _ -> "retrieve";
      case ShardReadRequest.Scroll _,
          ShardReadRequest.OrderedScrollRead _,
          ShardReadRequest.Sample _,
          ShardReadRequest.MatchingIds _,
          ShardReadRequest.ReadPointStates _ ->
          "scroll";
      case ShardReadRequest.Count _ -> "count";
      case ShardReadRequest.ComputeDigest _ -> "Get Info";
      case ShardReadRequest.Facet _ -> "facet";
      case ShardReadRequest.Search _,
          ShardReadRequest.ByExamples _,
          ShardReadRequest.SearchText _,
          ShardReadRequest.EvaluateFormula _,
          ShardReadRequest.LoadContent _ ->
          "search";
    };
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return CompletableFuture.failedStage(rejected(request));
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    throw rejected(request);
  }
}
