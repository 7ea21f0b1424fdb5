package io.sampo.storage.io;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Unmaps the deleted files of one shard after their last reader, which returns their disk space.
/// Thread-safe.
///
/// Readers are counted in two ways:
///
/// - Work on mapped files {@linkplain #enter enters} the current *epoch*, before it looks them up.
/// - A reader that needs the same segments later {@linkplain Generation#tryKeep keeps} their
///   *generation*, which all views of those segments share. It delays no newer segment.
///
/// Files that new readers can no longer find are *retired*. {@link #sweep} then takes these steps:
///
/// 1. For a segment, it ends all generations that list it, once nobody keeps them.
/// 2. It begins a new epoch, and waits until all work of earlier epochs has ended.
/// 3. It unmaps the files.
///
/// **Invariant.** Work that has entered an epoch, and then finds its generation alive, can read all
/// its files. Other work gets an {@link IllegalStateException} at worst, and never crashes the JVM.
/// Without sweeps, or if a hold is never closed, the garbage collector ends the mappings.
public final class Unmapper {
  /** Sweeps that pass before step 1, so that a new view stays usable until its reader holds it. */
  private static final int GRACE_SWEEPS = 2;

  /** The instances that have retired files. Weak, so that it keeps no shard. Guarded by itself. */
  private static final Set<Unmapper> BUSY = Collections.newSetFromMap(new WeakHashMap<>());

  private final Disk disk;
  private final Path shard;
  private final List<Generation> generations = new ArrayList<>();
  private final Deque<Readers> earlierEpochs = new ArrayDeque<>();
  private final List<Retired> retired = new ArrayList<>();
  private volatile Readers epoch = new Readers();
  private @Nullable Mappings ofClosedShard;

  /** Counts holds. After it has ended, it grants none. */
  private static final class Readers implements Hold {
    private static final int ENDED = Integer.MIN_VALUE;

    private final AtomicInteger count = new AtomicInteger();

    @Nullable Hold tryHold() {
      if (count.getAndIncrement() >= 0) {
        return this;
      }
      close();
      return null;
    }

    @Override
    public void close() {
      count.decrementAndGet();
    }

    boolean tryEnd() {
      return count.compareAndSet(0, ENDED);
    }

    boolean hasEnded() {
      return count.get() < 0;
    }
  }

  /** The segments that a shard had at some time. */
  public final class Generation {
    private final List<Path> folders;
    private final Readers keepers = new Readers();

    private Generation(List<Path> folders) {
      this.folders = List.copyOf(folders);
    }

    /** Holds the files for one read. Returns {@code null} if a segment is gone. */
    public @Nullable Hold tryEnter() {
      var hold = enter();
      if (keepers.hasEnded()) {
        hold.close();
        return null;
      }
      return hold;
    }

    /** Holds the segments between reads. Returns {@code null} if one is gone. */
    public @Nullable Hold tryKeep() {
      return keepers.tryHold();
    }
  }

  private static final class Retired {
    final Mappings mappings;
    final long bytes;

    /** The directory of a segment or of the shard, or {@code null} for a single file. */
    final @Nullable Path folder;

    int sweeps;

    /** The last epoch whose work may use the files; {@code null} before step 2. */
    @Nullable Readers lastEpoch;

    Retired(Mappings mappings, long bytes, @Nullable Path folder) {
      this.mappings = mappings;
      this.bytes = bytes;
      this.folder = folder;
    }
  }

  public Unmapper(Disk disk, Path shard) {
    this.disk = disk;
    this.shard = shard;
  }

  /** Holds all files that have not been retired yet. */
  public Hold enter() {
    while (true) {
      var hold = epoch.tryHold();
      if (hold != null) {
        return hold;
      }
    }
  }

  /** Returns the generation for a new view, given the directories of its segments. */
  public synchronized Generation generation(List<Path> folders) {
    if (generations.isEmpty() || !generations.getLast().folders.equals(folders)) {
      generations.add(new Generation(folders));
    }
    return generations.getLast();
  }

  /** Retires all files of a deleted segment. Idempotent. */
  public void retireSegment(Path folder, long bytes) {
    retire(new Retired(disk.detach(folder), bytes, folder));
  }

  /** Retires a deleted file from {@link AppendFile#createUnmapped}, or a sealed one. Idempotent. */
  public void retireFile(Path folder, MemorySegment whole) {
    retire(new Retired(disk.detach(folder, whole), whole.byteSize(), null));
  }

  /** Sets the shard's files apart from those of the next engine in its directory. Idempotent. */
  public synchronized void close() {
    if (ofClosedShard == null) {
      ofClosedShard = disk.detach(shard);
    }
  }

  /** Retires all files of a closed shard. Idempotent. */
  public synchronized void retireShard(long bytes) {
    if (ofClosedShard != null) {
      retire(new Retired(ofClosedShard, bytes, shard));
      ofClosedShard = Mappings.NONE;
    }
  }

  /** Unmaps the files of a closed shard at once. The caller knows that they have no reader. */
  public void unmapShard() {
    Mappings all;
    synchronized (this) {
      all = ofClosedShard;
    }
    if (all != null) {
      all.unmap();
    }
  }

  private synchronized void retire(Retired files) {
    if (files.mappings.exist()) {
      retired.add(files);
      synchronized (BUSY) {
        BUSY.add(this);
      }
    }
  }

  /** Takes the next steps for the retired files. May block. */
  public void sweep() {
    findUnread().forEach(Mappings::unmap);
    synchronized (this) {
      retired.removeIf(files -> !files.mappings.exist());
      if (retired.isEmpty()) {
        synchronized (BUSY) {
          BUSY.remove(this);
        }
      }
    }
  }

  private synchronized List<Mappings> findUnread() {
    var current = epoch;
    boolean beginsEpoch = false;
    for (var files : retired) {
      if (files.lastEpoch == null && files.sweeps++ >= GRACE_SWEEPS && endGenerations(files)) {
        files.lastEpoch = current;
        beginsEpoch = true;
      }
    }
    if (beginsEpoch) {
      earlierEpochs.addLast(current);
      epoch = new Readers();
    }
    while (!earlierEpochs.isEmpty() && earlierEpochs.getFirst().tryEnd()) {
      earlierEpochs.removeFirst();
    }
    return retired.stream()
        .filter(files -> files.lastEpoch != null && files.lastEpoch.hasEnded())
        .map(files -> files.mappings)
        .toList();
  }

  /** Returns true if no generation lists the files any longer. */
  private boolean endGenerations(Retired files) {
    generations.removeIf(one -> lists(one, files) && one.keepers.tryEnd());
    return generations.stream().noneMatch(one -> lists(one, files));
  }

  private boolean lists(Generation generation, Retired files) {
    return files.folder != null
        && (files.folder.equals(shard) || generation.folders.contains(files.folder));
  }

  private synchronized long retiredBytes() {
    return retired.stream().mapToLong(files -> files.bytes).sum();
  }

  /** Returns the instances of this process that have retired files, and so need sweeps. */
  public static List<Unmapper> busy() {
    synchronized (BUSY) {
      return List.copyOf(BUSY);
    }
  }

  /** Returns the size of all files of this process that are retired and still mapped. */
  public static long totalRetiredBytes() {
    return busy().stream().mapToLong(Unmapper::retiredBytes).sum();
  }
}
