package io.sampo.storage.qdrant.source;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/** A folder on disk or in an archive. A missing folder is treated as empty. Thread-safe. */
public interface SourceFolder {
  /** Returns the path within the source, for error messages. */
  String path();

  /** Returns the sorted names of its files and folders. */
  List<String> names();

  SourceFolder folder(String name);

  Optional<SourceFile> find(String name);

  /**
   * Returns true if this folder is inside an archive. An incomplete file in an archive is corrupt,
   * whereas one on disk may have been left by a crash.
   */
  boolean isArchived();

  default SourceFile file(String name) {
    return find(name).orElseThrow(() -> UnreadableQdrantDataException.missing(pathOf(name)));
  }

  /** Returns the numbered page or chunk files of a store. Each is opened on first use. */
  default LongFunction<SourceFile> numbered(String prefix, String suffix) {
    var opened = new ConcurrentHashMap<Long, SourceFile>();
    return number -> opened.computeIfAbsent(number, _ -> file(prefix + number + suffix));
  }

  default boolean has(String name) {
    return names().contains(name);
  }

  default String pathOf(String name) {
    return path().isEmpty() ? name : path() + "/" + name;
  }
}
