package io.sampo.shard.residency;

import io.sampo.storage.io.Hold;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewKeeper;
import io.sampo.storage.shard.ViewLostException;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a local replica, and holds a lease on its files for the duration of each read. Callers so
 * have nothing to release. All reads see the same point in time. If the replica closes between two
 * of them, the second opens it again, and throws {@link ViewLostException} if it has changed since.
 * The same holds after a merge, unless the first read's deadline has a {@link ViewKeeper}.
 *
 * @param adapt derives the wanted view from the engine's
 */
record LeasedReader(ResidentEngine engine, Snapshot snapshot, UnaryOperator<LocalShardReader> adapt)
    implements LocalShardReader {

  /** The point in time that a reader and those derived from it share. Thread-safe. */
  static final class Snapshot {
    private static final long UNREAD = -1;

    private @Nullable LocalShardReader view;
    private int closings;
    private @Nullable ViewKeeper keeper;

    /** The last operation that the reads so far have seen. */
    private long operation = UNREAD;

    /**
     * Creates the snapshot.
     *
     * @param view {@code null} if the replica is closed, so that the first read takes it
     * @param closings how often the replica has closed so far
     */
    Snapshot(@Nullable LocalShardReader view, int closings) {
      this.view = view;
      this.closings = closings;
    }

    /** Begins a read. The caller must hold a lease. */
    private synchronized Step begin(ResidentEngine engine, @Nullable ViewKeeper wanted) {
      var hold = view == null || closings != engine.closings() ? null : view.tryEnter();
      if (hold == null) {
        hold = takeCurrentView(engine);
      }
      var entered = Objects.requireNonNull(view);
      if (operation == UNREAD) {
        operation = entered.visibility().applied();
      }
      if (wanted != null && !wanted.equals(keeper)) {
        keeper = wanted;
        wanted.add(Objects.requireNonNullElse(entered.tryKeep(), Hold.NONE));
      }
      return new Step(entered, hold);
    }

    private Hold takeCurrentView(ResidentEngine engine) {
      var current = engine.currentView();
      var hold = current.tryEnter();
      if (hold == null) {
        throw new ViewLostException(); // the replica was removed
      }
      if (operation != UNREAD && operation != current.visibility().applied()) {
        hold.close();
        throw new ViewLostException();
      }
      view = current;
      closings = engine.closings();
      keeper = null;
      return hold;
    }
  }

  /** A view, and the hold on its files for one read. */
  private record Step(LocalShardReader view, Hold hold) {}

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return engine.whileOpen(deadline, () -> start(request, deadline));
  }

  private <A> CompletionStage<A> start(ShardReadRequest<A> request, Deadline deadline) {
    var step = snapshot.begin(engine, deadline.views());
    CompletionStage<A> result = null;
    try {
      result = adapt.apply(step.view()).read(request, deadline);
      result.whenComplete((_, _) -> step.hold().close());
      return result;
    } finally {
      if (result == null) {
        step.hold().close();
      }
    }
  }

  @Override
  public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
    return engine.callWhileOpen(
        deadline, () -> call(deadline.views(), view -> view.readSync(request, deadline)));
  }

  @Override
  public List<ReplicatedPoint> tombstonesOfExpired(
      ExpiryCutoff cutoff, int limit, Deadline deadline) {
    return engine.callWhileOpen(
        deadline, () -> call(null, view -> view.tombstonesOfExpired(cutoff, limit, deadline)));
  }

  @Override
  public LocalShardReader stored() {
    return new LeasedReader(engine, snapshot, view -> adapt.apply(view).stored());
  }

  @Override
  public LocalShardReader withoutExpired(ExpiryCutoff cutoff) {
    return new LeasedReader(engine, snapshot, view -> adapt.apply(view).withoutExpired(cutoff));
  }

  /** A replica closes only while all its points are visible. */
  @Override
  public WriteVisibilityWatermark visibility() {
    return engine.describe(
        _ -> call(null, LocalShardReader::visibility), _ -> WriteVisibilityWatermark.ALL);
  }

  private <T> T call(@Nullable ViewKeeper keeper, Function<LocalShardReader, T> read) {
    var step = snapshot.begin(engine, keeper);
    try (var _ = step.hold()) {
      return read.apply(adapt.apply(step.view()));
    }
  }
}
