package io.sampo.shard.hosting;

import io.sampo.shard.handle.ReplicaFiles;
import io.sampo.shard.handle.ReplicaFreshness;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.handle.ReplicaStats;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardStats;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Stands in for a replica whose data cannot be opened, and rejects every request with the reason.
 * Reads go to other replicas if there are any.
 */
record DamagedReplicaPlaceholder(ReplicaState state, String reason, boolean isBlocked)
    implements ReplicaHandle,
        ReplicaReads,
        ReplicaWrites,
        ReplicaLog,
        ReplicaFiles,
        ReplicaStats,
        ReplicaFreshness,
        LocalShardReader {
  /** Returns the error with exactly Qdrant's text. The double space in it is intentional. */
  private RejectedException rejected(String operation) {
    return RejectedException.internal("Failed to %s,  %s".formatted(operation, reason));
  }

  private <T> CompletionStage<T> rejectedLater(String operation) {
    return CompletableFuture.failedStage(rejected(operation));
  }

  @Override
  public ReplicaReads reads() {
    return this;
  }

  @Override
  public ReplicaWrites writes() {
    return this;
  }

  @Override
  public ReplicaLog log() {
    return this;
  }

  @Override
  public ReplicaFiles files() {
    return this;
  }

  @Override
  public ReplicaStats stats() {
    return this;
  }

  @Override
  public ReplicaFreshness freshness() {
    return this;
  }

  @Override
  public Optional<String> damage() {
    return Optional.of(reason);
  }

  /**
   * Always returns empty, because a damaged replica cannot be read. Callers then try other
   * replicas.
   */
  @Override
  public Optional<LocalShardReader> view() {
    return Optional.empty();
  }

  @Override
  public LocalShardReader data() {
    return this;
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return rejectedLater(name(request));
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    throw rejected(name(request));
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
  public LocalShardReader hideExpired(LocalShardReader view) {
    return view;
  }

  @Override
  public <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> work) {
    return work.get();
  }

  @Override
  public boolean isResident() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return false;
  }

  @Override
  public boolean isCaughtUp() {
    return true;
  }

  @Override
  public boolean leads() {
    return false;
  }

  @Override
  public int demotions() {
    return 0;
  }

  @Override
  public ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await, WriteTerms terms) {
    var update = PendingUpdate.of(draft, await, terms);
    update.fail(rejected("Update Points"));
    return update.submission();
  }

  @Override
  public int pendingUpdates() {
    return 0;
  }

  @Override
  public ShardInfo info() {
    throw rejected("Get Info");
  }

  @Override
  public ShardStats engine() {
    throw rejected("Get Info");
  }

  @Override
  public long lastOperation() {
    return 0;
  }

  @Override
  public VersionVector versionVector() {
    return VersionVector.NONE;
  }

  @Override
  public CompletionStage<ReplicaFsmState> fsmState() {
    return rejectedLater("Get Info");
  }

  @Override
  public CompletionStage<WalDelta> missing(VersionVector known, long maxBytes) {
    return rejectedLater("Get Info");
  }

  @Override
  public CompletionStage<WalDelta> loggedAfter(long operation, long maxBytes) {
    return rejectedLater("Get Info");
  }

  @Override
  public CompletionStage<Void> settled() {
    return rejectedLater("Get Info");
  }

  @Override
  public CompletionStage<Void> vacuum() {
    return rejectedLater("Vacuum");
  }

  @Override
  public CompletionStage<Void> startIndexing() {
    return rejectedLater("Indexing");
  }

  @Override
  public CompletionStage<Path> freeze(Path folder) {
    return rejectedLater("create snapshot");
  }

  @Override
  public CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt) {
    return rejectedLater("Update Points");
  }

  @Override
  public void markCaughtUp() {}

  @Override
  public boolean markCaughtUp(int demotions) {
    return true;
  }

  @Override
  public void markStale() {}

  @Override
  public void markNeeded() {}
}
