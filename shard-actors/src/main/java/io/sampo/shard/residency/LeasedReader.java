package io.sampo.shard.residency;

import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ViewLostException;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a local replica, and holds a lease on its files for the duration of each read. Callers so
 * have nothing to release. All reads see the same point in time. If the replica closes between two
 * of them, the second opens it again, and throws {@link ViewLostException} if it has changed since.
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

    /** The caller must hold a lease. */
    private synchronized LocalShardReader view(ResidentEngine engine) {
      if (view == null || closings != engine.closings()) {
        var current = engine.currentView();
        if (operation != UNREAD && operation != current.visibility().applied()) {
          throw new ViewLostException();
        }
        view = current;
        closings = engine.closings();
      }
      if (operation == UNREAD) {
        operation = view.visibility().applied();
      }
      return view;
    }
  }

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
    return new LeasedReader(engine, snapshot, view -> adapt.apply(view).stored());
  }

  @Override
  public LocalShardReader withoutExpired(ExpiryCutoff cutoff) {
    return new LeasedReader(engine, snapshot, view -> adapt.apply(view).withoutExpired(cutoff));
  }

  /** A replica closes only while all its points are visible. */
  @Override
  public WriteVisibilityWatermark visibility() {
    return engine.describe(_ -> view().visibility(), _ -> WriteVisibilityWatermark.ALL);
  }

  private LocalShardReader view() {
    return adapt.apply(snapshot.view(engine));
  }
}
