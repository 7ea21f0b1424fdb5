package io.sampo.storage.engine;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.shard.VectorRepair.Outcome;
import io.sampo.storage.vector.SparseDamage;
import io.sampo.storage.vector.VectorLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damaged sparse vectors that reach a shard in writes, and reports those and the
 * repairs of its files. They come from peers, logs and archives of 0.2.0 and 0.3.0, and rejecting
 * them would stop replication. For the same reason it only reports vectors that are not finite. Not
 * thread-safe.
 */
final class VectorRepairer {
  private static final Logger LOG = LoggerFactory.getLogger(VectorRepairer.class);
  private static final int POINTS_PER_LINE = 1000;

  private final Path folder;
  private final Map<Kind, List<PointId>> pending = new LinkedHashMap<>();
  private final List<Consumer<VectorRepair>> listeners = new ArrayList<>();

  /** The repairs of opening the shard, which happen before there is a listener. */
  private final List<VectorRepair> ofFiles = new ArrayList<>();

  private record Kind(String vector, Outcome outcome) {}

  VectorRepairer(Path folder) {
    this.folder = folder;
  }

  /** Returns a stored point of another shard without its damage. */
  ReplicatedPoint repair(ReplicatedPoint copy) {
    Map<String, VectorValue> repaired = null;
    for (var vector : copy.vectors().entrySet()) {
      if (vector.getValue() instanceof VectorValue.Sparse value && SparseDamage.isDamaged(value)) {
        repaired = repaired == null ? new LinkedHashMap<>(copy.vectors()) : repaired;
        repaired.compute(vector.getKey(), (name, _) -> recover(copy.id(), name, value));
      }
    }
    return repaired == null
        ? copy
        : new ReplicatedPoint(copy.id(), copy.stamps(), copy.payload(), repaired);
  }

  /**
   * Returns a value that can be stored, or {@code null}. Valid values stay as they are, however
   * they look, because a client may have sent them.
   */
  @Nullable VectorValue storable(PointId id, String name, VectorValue value) {
    if (!VectorLimits.isFinite(value)) {
      pending.computeIfAbsent(new Kind(name, Outcome.NOT_FINITE), _ -> new ArrayList<>()).add(id);
    }
    return value instanceof VectorValue.Sparse sparse && !SparseDamage.isOrdered(sparse)
        ? recover(id, name, sparse)
        : value;
  }

  private @Nullable VectorValue recover(PointId id, String name, VectorValue.Sparse damaged) {
    var value = SparseDamage.recover(damaged).orElse(null);
    var kind = new Kind(name, value == null ? Outcome.REMOVED : Outcome.REPAIRED);
    pending.computeIfAbsent(kind, _ -> new ArrayList<>()).add(id);
    return value;
  }

  /**
   * Logs what was found in the files, and passes it to the listeners, or keeps it for the first.
   */
  void reportStored(List<VectorRepair> repairs) {
    repairs.forEach(this::log);
    if (listeners.isEmpty()) {
      ofFiles.addAll(repairs);
    }
    listeners.forEach(repairs::forEach);
  }

  /** Logs the repairs of an operation, and passes them to the listeners. */
  void report() {
    pending.forEach((kind, ids) -> {
      var repair = new VectorRepair(kind.vector, kind.outcome, ids);
      log(repair);
      listeners.forEach(listener -> listener.accept(repair));
    });
    pending.clear();
  }

  void listen(Consumer<VectorRepair> repairs) {
    listeners.add(repairs);
    ofFiles.forEach(repairs);
    ofFiles.clear();
  }

  private void log(VectorRepair repair) {
    repair.points().stream()
        .gather(Gatherers.windowFixed(POINTS_PER_LINE))
        .forEach(line ->
            LOG.warn(
                "{}: the vector `{}` of these points {}: {}",
                folder,
                repair.vector(),
                repair.outcome().description(),
                line));
  }
}
