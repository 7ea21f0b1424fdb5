package io.sampo.shard.hosting;

import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The durable replica data of a simulated peer, which survives process crashes. */
public final class ModelledDisk implements RetainedWalReader {
  /** The WAL and last flush of one replica, and the state and points that they lead to. */
  public final class Log {
    private final List<ReplicaEvent> events = new ArrayList<>();
    private ReplicaFsmState state = ReplicaFsmState.NEW;
    private ModelledPoints points = new ModelledPoints();
    private ReplicaImage flushed = new ReplicaImage(ReplicaFsmState.NEW, new ModelledPoints());

    /** The number of snapshots that have replaced the files. */
    int installs;

    /** The shard incarnation that the files belong to. */
    long incarnation;

    private Log copy() {
      var copy = new Log();
      copy.events.addAll(events);
      copy.state = state;
      copy.points = points.copy();
      copy.flushed = flushed;
      copy.incarnation = incarnation;
      return copy;
    }

    ReplicaImage flushed() {
      return flushed;
    }

    void flush(ReplicaImage content) {
      flushed = content;
    }

    public List<ReplicaEvent> after(long operation) {
      return events.subList((int) operation, events.size());
    }

    public ReplicaFsmState state() {
      return state;
    }

    ModelledPoints points() {
      return points;
    }

    public void append(ReplicaEvent event) {
      events.add(event);
      state = ReplicaStateMachine.evolve(state, event);
      if (event instanceof ReplicaEvent.OperationLogged(_, var stamp, var update, _)) {
        points.apply(stamp, update);
        everLogged.add(stamp);
      }
    }

    /** Replaces this replica's points with those of another replica's snapshot. */
    void adopt(ReplicaImage frozen) {
      installs++;
      state = state.adopting(frozen.state());
      points = frozen.points().copy();
      flushed = new ReplicaImage(state, points.copy());
    }
  }

  /** A point-in-time snapshot of a replica. */
  public record ReplicaImage(ReplicaFsmState state, ModelledPoints points) {}

  private final TreeMap<String, Log> logs = new TreeMap<>();
  private final Set<Stamp> everLogged = new HashSet<>();
  private final int keptEvents;

  /**
   * Creates an empty disk.
   *
   * @param keptEvents the number of most recent WAL events that stay readable
   */
  public ModelledDisk(int keptEvents) {
    this.keptEvents = keptEvents;
  }

  public Log log(ReplicaId id) {
    return logs.computeIfAbsent(id.persistenceId(), _ -> new Log());
  }

  /** Copies all replicas, and returns the action that puts the copies back, once. */
  public Runnable backUp() {
    var copies = new TreeMap<String, Log>();
    logs.forEach((id, log) -> copies.put(id, log.copy()));
    return () -> {
      logs.clear();
      logs.putAll(copies);
    };
  }

  void remove(ReplicaId id) {
    logs.remove(id.persistenceId());
  }

  /** Returns the replica's state according to its WAL, if the replica exists. */
  public Optional<ReplicaFsmState> logged(ReplicaId id) {
    return Optional.ofNullable(logs.get(id.persistenceId())).map(Log::state);
  }

  /** Returns true if the operation was appended to a WAL, which may have been deleted since. */
  public boolean hasEverLogged(Stamp stamp) {
    return everLogged.contains(stamp);
  }

  /** Returns the live points that replaying the replica's WAL yields. */
  public Optional<Map<PointId, Stamp>> points(ReplicaId id) {
    return Optional.ofNullable(logs.get(id.persistenceId())).map(log -> log.points().alive());
  }

  /** Returns the replica's points and tombstones. */
  public ModelledPoints stored(ReplicaId id) {
    return log(id).points();
  }

  @Override
  public long lastLogged(String persistenceId) {
    throw new UnsupportedOperationException("simulated replicas never close");
  }

  @Override
  public long firstRetained(String persistenceId) {
    var log = logs.get(persistenceId);
    return log == null ? 1 : Math.max(1, log.state().lastOperation() - keptEvents + 1);
  }

  @Override
  public boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink) {
    var log = logs.get(persistenceId);
    if (log == null || from < firstRetained(persistenceId)) {
      return false;
    }
    for (var event : log.events.subList((int) from - 1, (int) to)) {
      if (!sink.test(event)) {
        return true;
      }
    }
    return true;
  }
}
