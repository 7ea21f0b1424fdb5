package io.sampo.cluster.raft;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory key-value store with fault injection. A crash may lose the most recent writes that
 * were not fsynced; each write is atomic.
 */
final class CrashingDisk {
  private static final Path NOWHERE = Path.of("memory");

  private final TreeMap<byte[], byte[]> forced = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeMap<byte[], byte[]> written = new TreeMap<>(Arrays::compareUnsigned);
  private final List<KeyValueBatch> unforced = new ArrayList<>();
  private Supplier<InjectedWriteResult> fates = () -> InjectedWriteResult.WRITTEN;
  private Runnable powerCut = () -> {};
  private boolean forgiving;
  private Predicate<KeyValueBatch> neverForced = _ -> false;
  private @Nullable Store open;

  /** The injected outcome of a write. */
  enum InjectedWriteResult {
    WRITTEN,
    FAILED,
    /** The process crashes during the write, which may or may not survive. */
    POWER_CUT
  }

  /** Sets the supplier that decides the outcome of each write. */
  void fateOfWrites(Supplier<InjectedWriteResult> fates) {
    this.fates = fates;
  }

  /** Sets the callback for {@link InjectedWriteResult#POWER_CUT}. It must call {@link #crash}. */
  void onPowerCut(Runnable powerCut) {
    this.powerCut = powerCut;
  }

  /**
   * Lets writes succeed after a failed write. This injects a bug: the real stores are fail-stop.
   */
  void forgive() {
    forgiving = true;
  }

  /** Skips fsync for the matching batches. This injects a bug that the real stores do not have. */
  void neverForce(Predicate<KeyValueBatch> which) {
    neverForced = which;
  }

  KeyValueStore open() {
    if (open != null && !open.closed) {
      throw new IllegalStateException("opened twice");
    }
    open = new Store();
    return open;
  }

  /** Simulates a process crash, which loses a random suffix of the writes that were not fsynced. */
  void crash(RandomGenerator random) {
    if (open != null) {
      open.closed = true;
    }
    var kept = random.nextInt(unforced.size() + 1);
    for (var changes : unforced.subList(0, kept)) {
      apply(forced, changes);
    }
    unforced.clear();
    written.clear();
    written.putAll(forced);
  }

  /** Returns a copy of all data, as a volume snapshot would. */
  Map<byte[], byte[]> copy() {
    return new TreeMap<>(written);
  }

  /** Replaces all data with an earlier {@link #copy}. Call it after a {@link #crash}. */
  void restore(Map<byte[], byte[]> copy) {
    forced.clear();
    forced.putAll(copy);
    written.clear();
    written.putAll(copy);
  }

  private static void apply(Map<byte[], byte[]> to, KeyValueBatch changes) {
    for (var change : changes.list()) {
      var value = change.value();
      if (value == null) {
        to.remove(change.key());
      } else {
        to.put(change.key(), value);
      }
    }
  }

  private final class Store implements KeyValueStore {
    private boolean closed;
    private boolean failed;

    private void check() {
      if (closed) {
        throw new StorageException(new StorageFailure.Lost(NOWHERE, "closed"));
      }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      check();
      return written.get(key);
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
      check();
      for (var entry : written.tailMap(prefix).entrySet()) {
        if (!Arrays.equals(prefix, Arrays.copyOf(entry.getKey(), prefix.length))) {
          break;
        }
        visitor.accept(entry.getKey(), entry.getValue());
      }
    }

    @Override
    public void write(KeyValueBatch changes, boolean sync) {
      check();
      var fate = failed && !forgiving ? InjectedWriteResult.FAILED : fates.get();
      switch (fate) {
        case WRITTEN -> written(changes, sync);
        case FAILED -> {}
        case POWER_CUT -> {
          unforced.add(changes);
          powerCut.run();
        }
      }
      if (fate != InjectedWriteResult.WRITTEN) {
        failed = true;
        throw new StorageException(new StorageFailure.DiskFull(NOWHERE, 0));
      }
    }

    private void written(KeyValueBatch changes, boolean sync) {
      apply(written, changes);
      unforced.add(changes);
      if (sync && !neverForced.test(changes)) {
        unforced.forEach(one -> apply(forced, one));
        unforced.clear();
      }
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
