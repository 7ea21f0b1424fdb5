package io.sampo.storage.io;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read-only memory mappings of shard files. A mapping ends when it is {@linkplain #detach
 * detached} and unmapped, or when the garbage collector finds that no slice of it is in use. An
 * access to an unmapped file throws {@link IllegalStateException} and never crashes the JVM.
 * Thread-safe.
 *
 * <p>An automatic arena cannot be closed, and a shared one is never collected. So one shared arena
 * owns the mapping, readers get it in the scope of a second one, and a cleaner closes the first
 * when the second is closed or unreachable.
 */
final class FileMappings {
  private static final Cleaner CLEANER =
      Cleaner.create(Thread.ofPlatform().daemon().name("sampo-unmap").factory());

  /** Closing an arena briefly stops each thread, so the small files of a directory share arenas. */
  private static final long MAX_SHARED_BYTES = 1L << 20;

  /** Bounds the unused mappings that a used one keeps alive. */
  private static final int MAX_GROUP_SIZE = 16;

  /** The groups below each shard directory, oldest first. Guarded by {@code this}. */
  private final Map<Path, List<WeakReference<Group>>> groups = new HashMap<>();

  /** Identifies the mappings that may end together. Those of growing files end last. */
  private record Key(Path folder, boolean isGrowing) {}

  /** Mappings that end together. Each of their slices refers to the group through its scope. */
  private static final class Group {
    final Arena owner = Arena.ofShared();
    final Arena readers = Arena.ofShared();
    final Path folder;
    final @Nullable Key key;
    final WeakReference<Group> reference = new WeakReference<>(this);
    final Cleaner.Cleanable release;
    int size = 1;

    /** The addresses of the mappings that were detached one by one. */
    final Set<Long> detached = new HashSet<>();

    Group(FileMappings mappings, Path folder, @Nullable Key key) {
      var shard = folder.resolveSibling("");
      this.folder = folder;
      this.key = key;
      release = CLEANER.register(this, mappings.releaser(shard, reference, owner));
    }
  }

  /** Maps a range of a file in a subdirectory of its shard's directory. */
  @SuppressWarnings("restricted") // the size stays the same, and the mapping outlives the new scope
  MemorySegment map(Path file, FileChannel channel, long offsetBytes, long lengthBytes)
      throws IOException {
    var folder = file.resolveSibling("");
    boolean isGrowing = offsetBytes == 0 && lengthBytes > channel.size();
    var group =
        join(
            folder,
            isGrowing || lengthBytes <= MAX_SHARED_BYTES ? new Key(folder, isGrowing) : null);
    return channel
        .map(FileChannel.MapMode.READ_ONLY, offsetBytes, lengthBytes, group.owner)
        .reinterpret(group.readers, _ -> group.release.clean());
  }

  private synchronized Group join(Path folder, @Nullable Key key) {
    var known = groups.computeIfAbsent(folder.resolveSibling(""), _ -> new ArrayList<>());
    for (var reference : known.reversed()) {
      var group = reference.get();
      if (key != null && group != null && key.equals(group.key) && group.size < MAX_GROUP_SIZE) {
        group.size++;
        return group;
      }
    }
    var group = new Group(this, folder, key);
    known.add(group.reference);
    return group;
  }

  /** Returns the action that unmaps a group. It must not keep the group reachable. */
  private Runnable releaser(Path shard, WeakReference<Group> group, Arena owner) {
    return () -> {
      synchronized (this) {
        groups.computeIfPresent(
            shard, (_, known) -> known.remove(group) && known.isEmpty() ? null : known);
      }
      owner.close();
    };
  }

  /** Detaches the mappings below the directory of a shard or of a segment. */
  synchronized Mappings detach(Path folder) {
    var ofShard = groups.remove(folder);
    return ofShard != null
        ? new Detached(ofShard)
        : detachIf(folder, group -> group.folder.equals(folder));
  }

  /** Detaches one mapping of a segment. One that shares its arena ends with the last of them. */
  synchronized Mappings detach(Path folder, MemorySegment whole) {
    return detachIf(
        folder,
        group ->
            group.readers.scope().equals(whole.scope())
                && group.detached.add(whole.address())
                && group.detached.size() == group.size);
  }

  private Mappings detachIf(Path folder, Predicate<Group> ends) {
    var found = new ArrayList<WeakReference<Group>>();
    groups.computeIfPresent(
        folder.resolveSibling(""),
        (_, known) -> {
          for (var reference : known) {
            var group = reference.get();
            if (group != null && ends.test(group)) {
              found.add(reference);
            }
          }
          known.removeAll(found);
          return known.isEmpty() ? null : known;
        });
    return new Detached(found);
  }

  private record Detached(List<WeakReference<Group>> groups) implements Mappings {
    private Stream<Group> alive() {
      return groups.stream()
          .flatMap(reference -> Stream.ofNullable(reference.get()))
          .filter(group -> group.readers.scope().isAlive());
    }

    @Override
    public boolean exist() {
      return alive().findAny().isPresent();
    }

    @Override
    public void unmap() {
      for (var group : alive().toList()) {
        try {
          group.readers.close();
        } catch (IllegalStateException _) {
          // A system call is using the memory, so a later call or the garbage collector unmaps it.
        }
      }
    }
  }
}
