package io.sampo.storage.qdrant.source;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A folder on disk, whose files stay mapped until the arena closes. */
public record DiskFolder(String path, Path location, Arena arena) implements SourceFolder {
  @Override
  public List<String> names() {
    return ImmutableFileOperations.isFolder(location)
        ? LocalDisk.INSTANCE.list(location)
        : List.of();
  }

  @Override
  public SourceFolder folder(String name) {
    return new DiskFolder(pathOf(name), child(name), arena);
  }

  @Override
  public Optional<SourceFile> find(String name) {
    return Optional.of(child(name))
        .filter(ImmutableFileOperations::isFile)
        .map(file -> SourceFile.map(pathOf(name), file, arena));
  }

  @Override
  public boolean isArchived() {
    return false;
  }

  /**
   * Resolves a name in this folder. Rejects names that would escape the folder, because they come
   * from untrusted files.
   */
  private Path child(String name) {
    if (name.startsWith("/") || name.contains("\0") || ("/" + name + "/").contains("/../")) {
      throw UnreadableQdrantDataException.damaged(path, "it refers to a file named `" + name + "`");
    }
    return location.resolve(name);
  }
}
