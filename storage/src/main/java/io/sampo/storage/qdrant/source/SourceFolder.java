package io.sampo.storage.qdrant.source;

import java.util.List;
import java.util.Optional;

/** A folder on disk or in an archive. One that does not exist is empty. Thread-safe. */
public interface SourceFolder {
  /** Returns the path within the source, for error messages. */
  String path();

  /** Returns the sorted names of its files and folders. */
  List<String> names();

  SourceFolder folder(String name);

  Optional<SourceFile> find(String name);

  /** Returns true in an archive, where incomplete files mean damage rather than a crash. */
  boolean isArchived();

  default SourceFile file(String name) {
    return find(name).orElseThrow(() -> UnreadableException.missing(pathOf(name)));
  }

  default boolean has(String name) {
    return names().contains(name);
  }

  default String pathOf(String name) {
    return path().isEmpty() ? name : path() + "/" + name;
  }
}
