package io.sampo.storage.journal;

import static java.util.Objects.requireNonNull;

import io.sampo.storage.io.LinuxSystemFileReader;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.keyvalue.LevelDb;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.ReadOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps each persistence id's events, live and history, to their locations in the WAL. It is a
 * LevelDB that can be rebuilt from the log at any time. Numbers in keys and values are big-endian.
 *
 * <pre>
 * e pid-number sequence-number → segment, offset, length    one event
 * n pid-number                 → persistence id
 * s pid-number                 → highest, deleted up to, segment of the deletion record, history start
 * p                            → {@link WalIndexCheckpoint} and the tally, in every batch
 * d                            → position up to which the index itself is durable
 * w                            → the writer's {@link #BOOT_ID}, or "closed" after its last write
 * </pre>
 *
 * Only writes that advance {@code d} are synced, after all earlier ones. A machine crash may lose
 * any later batches, so recovery rescans the log from {@code d}. Changes are idempotent.
 *
 * <p>The <em>tally</em> is the sum of all replicas' highest and deleted numbers. It shows whether
 * LevelDB has dropped a batch before the last one.
 *
 * <p>The methods that look up one persistence id, {@link #markLost} and {@link #verify} are
 * thread-safe; all others are for the commit loop.
 */
final class LogIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogIndex.class);

  /**
   * Identifies this run of the kernel, during which writes survive without an fsync. Empty if the
   * system does not tell.
   */
  static final String BOOT_ID = LinuxSystemFileReader.HOST.text("proc/sys/kernel/random/boot_id");

  private static final byte[] CHECKPOINT = {'p'};
  private static final byte[] DURABLE = {'d'};
  private static final byte[] WRITER = {'w'};
  private static final String CLOSED = "closed";

  /** Index entries read or deleted at a time, which bounds memory when events are deleted. */
  private static final int CHUNK = 4096;

  private final Path folder;
  private final DB db;
  private final Runnable force;
  private final ReentrantReadWriteLock guard = new ReentrantReadWriteLock();
  private final Map<String, PersistenceIdSequenceNumbers> pids = new ConcurrentHashMap<>();
  private final Map<Integer, PersistenceIdSequenceNumbers> byNumber = new HashMap<>();
  private final WalSpaceUsage space = new WalSpaceUsage();
  private int lastNumber;
  private long tally;
  private boolean closed;
  private volatile boolean hasFailed;

  private LogIndex(Path folder, DB db, Runnable force) {
    this.folder = folder;
    this.db = db;
    this.force = force;
  }

  /**
   * Opens or creates the WAL index. Throws if it is corrupt.
   *
   * <p>The index uses the Java LevelDB, because every commit writes to it: a disk that fails under
   * load would fail during such a write, which the native library does not survive.
   */
  static LogIndex open(Path folder) {
    LocalDisk.INSTANCE.createFolder(folder);
    try {
      return open(folder, LevelDb.open(folder, false), () -> LevelDb.force(folder));
    } catch (IOException | DBException e) {
      throw StorageException.ofLevelDb(folder, e);
    }
  }

  /** Takes ownership of a database and opens the index; {@code force} makes writes durable. */
  static LogIndex open(Path folder, DB db, Runnable force) {
    var index = new LogIndex(folder, db, force);
    try {
      index.run(index::readPids);
    } catch (StorageException e) {
      index.close();
      throw e;
    }
    return index;
  }

  /** Deletes an index, which must not be open. */
  static void destroy(Path folder) {
    LocalDisk.INSTANCE.delete(folder.resolve(LevelDb.CURRENT)); // first, so that no rest opens
    LocalDisk.INSTANCE.delete(folder);
  }

  private void readPids() {
    var saved = new HashMap<Integer, PersistenceIdSequenceNumbers>();
    scan(
        WalIndexCodec.STATE,
        (key, value) -> {
          int number = ByteBuffer.wrap(key).getInt(1);
          saved.put(number, WalIndexCodec.state(number, value));
        });
    scan(
        WalIndexCodec.NAME,
        (key, value) -> {
          int number = ByteBuffer.wrap(key).getInt(1);
          var state =
              Objects.requireNonNullElseGet(
                  saved.get(number), () -> new PersistenceIdSequenceNumbers(number));
          byNumber.put(number, state);
          pids.put(new String(value, StandardCharsets.UTF_8), state);
          tally += state.highest + state.deletedTo;
          lastNumber = Math.max(lastNumber, number);
        });
  }

  /** Returns the WAL position up to which records are indexed, or empty for a new index. */
  Optional<WalIndexCheckpoint> checkpoint() {
    return get(CHECKPOINT).map(WalIndexCodec::checkpoint);
  }

  /** Returns the position from which recovery must rescan the log. */
  Optional<LogPosition> durable() {
    return get(DURABLE).map(WalIndexCodec::position);
  }

  /** Returns true if the replicas' watermarks do not add up to the checkpoint's tally. */
  boolean hasLostBatches() {
    return get(CHECKPOINT)
        .filter(value -> WalIndexCodec.tally(value).orElse(tally) != tally)
        .isPresent();
  }

  /**
   * Returns true if the index has every acknowledged event: it was closed in order, or the machine
   * has not restarted since it was written.
   */
  boolean isComplete() {
    return get(WRITER)
        .map(value -> StandardCharsets.UTF_8.decode(value).toString())
        .filter(writer -> writer.equals(CLOSED) || (!writer.isEmpty() && writer.equals(BOOT_ID)))
        .isPresent();
  }

  /** Records that the last event has been written. Call it after a synced {@link #apply}. */
  void markClosed() {
    run(() -> db.put(WRITER, CLOSED.getBytes(StandardCharsets.UTF_8)));
  }

  private Optional<ByteBuffer> get(byte[] key) {
    return guarded(() ->
        Optional.ofNullable(db.get(key, new ReadOptions().verifyChecksums(true)))
            .map(ByteBuffer::wrap));
  }

  /** Reads all entries, and throws if one is damaged. */
  void verify() {
    for (byte kind : new byte[] {WalIndexCodec.EVENT, WalIndexCodec.NAME, WalIndexCodec.STATE}) {
      run(() -> scan(kind, (_, _) -> {}));
    }
  }

  /** Returns true if a call of the database has failed, on any thread. */
  boolean hasFailed() {
    return hasFailed;
  }

  /**
   * Returns a replica's sequence number watermarks, or {@code null} if it has never logged
   * anything.
   */
  @Nullable PersistenceIdSequenceNumbers state(String persistenceId) {
    return pids.get(persistenceId);
  }

  long highest(String persistenceId) {
    var state = pids.get(persistenceId);
    return state == null ? 0 : state.highest;
  }

  Map<String, PersistenceIdSequenceNumbers> states() {
    return pids;
  }

  /** Returns the lowest sequence number from which the WAL holds this replica's events gap-free. */
  long firstRetained(String persistenceId) {
    var state = pids.get(persistenceId);
    return state == null ? 1 : Math.max(state.keptFrom, state.lastLost.get() + 1);
  }

  /** Makes a replica's history start after an event that cannot be read. */
  void markLost(String persistenceId, long sequenceNumber) {
    var state = pids.get(persistenceId);
    if (state != null) {
      state.lastLost.accumulateAndGet(sequenceNumber, Math::max);
    }
  }

  /**
   * Returns each WAL segment's bytes of live events and of deleted events retained for replica
   * catch-up.
   */
  WalSpaceUsage space() {
    return space;
  }

  /**
   * Recomputes each WAL segment's space usage from the index, which must be up to date. Reading the
   * whole index also verifies it. Removes stale entries left by a machine crash.
   *
   * @param segments the existing segments
   */
  WalGaps recount(Collection<Integer> segments) {
    return guarded(() -> {
      space.clear();
      try (var pending = new WalIndexWriteBatch(db, force)) {
        var count = new WalSpaceUsageScanner(Set.copyOf(segments), pending, space, byNumber);
        scan(WalIndexCodec.EVENT, count::read);
        for (var state : byNumber.values()) {
          state.trimmedTo = state.keptFrom - 1; // the scan has removed the entries below it
        }
        pending.finish(false);
        return count.gaps(pids);
      }
    });
  }

  /** Evicts the retained events that precede a gap. */
  void evictBefore(WalGaps gaps) {
    run(() -> {
      try (var pending = new WalIndexWriteBatch(db, force)) {
        gaps.historyFrom()
            .forEach((pid, from) ->
                evictBelow(pending, requireNonNull(pids.get(pid)), from, Integer.MAX_VALUE));
        pending.finish(false);
      }
    });
  }

  /**
   * Writes changes to the WAL index in order. The changes and the new checkpoint {@code next} are
   * written atomically, except that deletions become visible earlier.
   *
   * @param sync true to make the index durable up to {@code next.forced()}
   */
  void apply(List<WalIndexUpdate> changes, WalIndexCheckpoint next, boolean sync) {
    run(() -> {
      try (var pending = new WalIndexWriteBatch(db, force)) {
        for (WalIndexUpdate change : changes) {
          switch (change) {
            case WalIndexUpdate.Put put -> put(pending, put);
            case WalIndexUpdate.Move move -> move(pending, move);
            case WalIndexUpdate.Delete delete -> {
              pending.flush();
              delete(pending, delete);
            }
          }
        }
        pending.put(CHECKPOINT, WalIndexCodec.bytesOf(next, tally));
        if (sync) {
          pending.put(DURABLE, WalIndexCodec.bytesOf(next.forced()));
          pending.delete(WRITER);
        }
        pending.finish(sync);
        if (sync) {
          // Not synced, so a volume that drops its unsynced writes without a reboot drops this too.
          db.put(WRITER, BOOT_ID.getBytes(StandardCharsets.UTF_8));
        }
      }
    });
  }

  private PersistenceIdSequenceNumbers stateFor(WalIndexWriteBatch pending, String persistenceId) {
    var known = pids.get(persistenceId);
    if (known != null) {
      return known;
    }
    var state = new PersistenceIdSequenceNumbers(++lastNumber);
    byNumber.put(state.number, state);
    pids.put(persistenceId, state);
    pending.put(
        WalIndexCodec.pidKey(WalIndexCodec.NAME, state.number),
        persistenceId.getBytes(StandardCharsets.UTF_8));
    return state;
  }

  private void put(WalIndexWriteBatch pending, WalIndexUpdate.Put put) {
    var state = stateFor(pending, put.persistenceId());
    if (put.sequenceNumber() >= state.keptFrom) {
      pending.put(
          WalIndexCodec.eventKey(state.number, put.sequenceNumber()),
          WalIndexCodec.bytesOf(put.location()));
      if (put.sequenceNumber() > state.deletedTo) {
        space.addLive(put.location());
      } else {
        space.addHistory(state.number, put.sequenceNumber(), put.location());
      }
    }
    raise(state, put.sequenceNumber(), 0);
    pending.touch(state);
  }

  private void raise(PersistenceIdSequenceNumbers state, long highest, long deletedTo) {
    tally -= state.highest + state.deletedTo;
    state.deletedTo = Math.max(state.deletedTo, deletedTo);
    state.highest = Math.max(state.highest, highest);
    tally += state.highest + state.deletedTo;
  }

  private void move(WalIndexWriteBatch pending, WalIndexUpdate.Move move) {
    var state = pids.get(move.persistenceId());
    if (state != null && move.sequenceNumber() > state.deletedTo) {
      pending.put(
          WalIndexCodec.eventKey(state.number, move.sequenceNumber()),
          WalIndexCodec.bytesOf(move.to()));
      space.removeLive(move.from());
      space.addLive(move.to());
    }
  }

  private void delete(WalIndexWriteBatch pending, WalIndexUpdate.Delete delete) {
    var state = stateFor(pending, delete.persistenceId());
    long from = state.deletedTo + 1;
    long keptFrom = Math.min(delete.keptFrom(), delete.upTo() + 1);
    if (state.trimmedTo >= state.highest && keptFrom > delete.upTo()) {
      // The replica has no entries. A rebuild meets such a deletion for each erased event.
      state.trimmedTo = Math.max(state.trimmedTo, delete.upTo());
      from = keptFrom;
    }
    while (from <= delete.upTo()) {
      var chunk = entriesOf(state.number, from, delete.upTo(), CHUNK);
      if (chunk.isEmpty()) {
        break;
      }
      for (var entry : chunk) {
        space.removeLive(entry.location());
        space.addHistory(state.number, entry.sequenceNumber(), entry.location());
      }
      from = chunk.getLast().sequenceNumber() + 1;
    }
    evictBelow(pending, state, keptFrom, Integer.MAX_VALUE);
    raise(state, Math.max(delete.highest(), delete.upTo()), delete.upTo());
    state.deletionSegment = Math.max(state.deletionSegment, delete.segment());
    pending.touch(state);
  }

  /**
   * Evicts the truncated events that a WAL segment retains for catch-up, along with any older
   * events of the same replicas.
   *
   * @param maxEvents approximate limit per call; the caller repeats it while events remain
   * @param which selects the replicas
   * @return the number of evicted events
   */
  int evictHistory(int segment, int maxEvents, Predicate<String> which) {
    return guarded(() -> {
      try (var pending = new WalIndexWriteBatch(db, force)) {
        int evicted = 0;
        for (var entry : pids.entrySet()) {
          var state = entry.getValue();
          long last = space.lastOf(segment, state.number);
          if (last > 0 && evicted < maxEvents && which.test(entry.getKey())) {
            evicted += evictBelow(pending, state, last + 1, maxEvents - evicted);
          }
        }
        pending.finish(false);
        return evicted;
      }
    });
  }

  /**
   * Removes up to {@code maxEvents} events below sequence number {@code keptFrom} from the WAL
   * index, and returns how many were removed. Publishes {@code keptFrom} first, so that concurrent
   * readers can detect the eviction.
   */
  private int evictBelow(
      WalIndexWriteBatch pending,
      PersistenceIdSequenceNumbers state,
      long keptFrom,
      int maxEvents) {
    if (keptFrom > state.keptFrom) {
      state.keptFrom = keptFrom;
      pending.touch(state);
    }
    int events = 0;
    while (state.trimmedTo < state.keptFrom - 1 && events < maxEvents) {
      var chunk =
          entriesOf(
              state.number,
              state.trimmedTo + 1,
              state.keptFrom - 1,
              Math.min(CHUNK, maxEvents - events));
      for (var entry : chunk) {
        pending.delete(WalIndexCodec.eventKey(state.number, entry.sequenceNumber()));
        space.removeHistory(state.number, entry.location());
      }
      events += chunk.size();
      state.trimmedTo = chunk.isEmpty() ? state.keptFrom - 1 : chunk.getLast().sequenceNumber();
      pending.flush();
    }
    return events;
  }

  /** An event's sequence number and location. */
  record Entry(long sequenceNumber, RecordLocation location) {}

  /** Locates the first {@code max} undeleted events with sequence numbers {@code from..to}. */
  List<Entry> entries(String persistenceId, long from, long to, int max) {
    return locate(persistenceId, state -> Math.max(from, state.deletedTo + 1), to, max);
  }

  /**
   * Locates the first {@code max} WAL events in {@code from..to}, including deleted events retained
   * for replica catch-up. A concurrent eviction may leave a gap, so the caller must check {@link
   * #firstRetained} afterwards.
   */
  List<Entry> kept(String persistenceId, long from, long to, int max) {
    return locate(persistenceId, state -> Math.max(from, state.keptFrom), to, max);
  }

  /** Returns the location of a live event. */
  Optional<RecordLocation> find(String persistenceId, long sequenceNumber) {
    return entries(persistenceId, sequenceNumber, sequenceNumber, 1).stream()
        .findFirst()
        .map(Entry::location);
  }

  private List<Entry> locate(
      String persistenceId, ToLongFunction<PersistenceIdSequenceNumbers> from, long to, int max) {
    var state = pids.get(persistenceId);
    return guarded(() ->
        state == null ? List.of() : entriesOf(state.number, from.applyAsLong(state), to, max));
  }

  private List<Entry> entriesOf(int pidNumber, long from, long to, int max) {
    var found = new ArrayList<Entry>();
    try (var iterator = db.iterator(new ReadOptions().verifyChecksums(true).fillCache(false))) {
      iterator.seek(WalIndexCodec.eventKey(pidNumber, from));
      while (found.size() < max && iterator.hasNext()) {
        var entry = iterator.next();
        var key = ByteBuffer.wrap(entry.getKey());
        if (key.limit() != WalIndexCodec.EVENT_KEY_BYTES
            || key.get(0) != WalIndexCodec.EVENT
            || key.getInt(1) != pidNumber
            || key.getLong(5) > to) {
          break;
        }
        found.add(new Entry(key.getLong(5), WalIndexCodec.location(entry.getValue())));
      }
    }
    return found;
  }

  private void scan(byte prefix, BiConsumer<byte[], byte[]> reader) {
    try (var iterator = db.iterator(new ReadOptions().verifyChecksums(true).fillCache(false))) {
      iterator.seek(new byte[] {prefix});
      while (iterator.hasNext()) {
        var entry = iterator.next();
        if (entry.getKey()[0] != prefix) {
          break;
        }
        reader.accept(entry.getKey(), entry.getValue());
      }
    }
  }

  /** Waits for running readers and closes the index. Later calls fail. */
  @Override
  public void close() {
    guard.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        db.close();
      }
    } catch (IOException | RuntimeException e) {
      throw StorageException.ofLevelDb(folder, e);
    } finally {
      guard.writeLock().unlock();
    }
  }

  /** Closes the index, and ignores errors, since it can be rebuilt. */
  void release() {
    try {
      close();
    } catch (StorageException e) {
      LOG.debug("failed to close the WAL index", e);
    }
  }

  private void run(Runnable call) {
    guarded(() -> {
      call.run();
      return true;
    });
  }

  /** Runs a database call under a lock that prevents closing, and wraps its exceptions. */
  private <T> T guarded(Supplier<T> call) {
    guard.readLock().lock();
    try {
      if (closed) {
        throw StorageException.unavailable(folder, "the index is closed");
      }
      return call.get();
    } catch (StorageException e) {
      throw e;
    } catch (RuntimeException e) {
      hasFailed = true;
      throw StorageException.ofLevelDb(folder, e);
    } finally {
      guard.readLock().unlock();
    }
  }
}
