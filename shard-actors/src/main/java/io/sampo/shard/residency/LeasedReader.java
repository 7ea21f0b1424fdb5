package io.sampo.shard.residency;

import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a local replica, and holds a lease on its files for the duration of each read. Callers so
 * have nothing to release. All reads see the same point in time, unless the replica closes between
 * them: a later read then opens it again.
 *
 * @param pinned the view when this reader was created, or {@code null} if the replica was closed
 * @param closings how often the replica had closed by then
 * @param adapt derives the wanted view from the engine's
 */
record LeasedReader(
    ResidentEngine engine,
    @Nullable LocalShardReader pinned,
    int closings,
    UnaryOperator<LocalShardReader> adapt)
    implements LocalShardReader {

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return engine.whileOpen(deadline, () -> view().read(request, deadline));
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    return engine.callWhileOpen(deadline, () -> view().readSync(request, deadline));
  }

  @Override
  public List<ReplicatedPoint> tombstonesOfExpired(
      ExpiryCutoff cutoff, int limit, Deadline deadline) {
    return engine.callWhileOpen(
        deadline, () -> view().tombstonesOfExpired(cutoff, limit, deadline));
  }

  @Override
  public LocalShardReader stored() {
    return new LeasedReader(engine, pinned, closings, view -> adapt.apply(view).stored());
  }

  @Override
  public LocalShardReader withoutExpired(ExpiryCutoff cutoff) {
    return new LeasedReader(
        engine, pinned, closings, view -> adapt.apply(view).withoutExpired(cutoff));
  }

  /** A replica closes only while all its points are visible. */
  @Override
  public WriteVisibilityWatermark visibility() {
    return engine.describe(_ -> view().visibility(), _ -> WriteVisibilityWatermark.ALL);
  }

  private LocalShardReader view() {
    return adapt.apply(
        pinned != null && closings == engine.closings() ? pinned : engine.currentView());
  }
}
