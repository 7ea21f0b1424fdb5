package io.sampo.storage.qdrant.source;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * A folder in a tar archive.
 *
 * @param files all files of the archive by path
 * @param prefix the folder's path with a trailing slash, or empty for the root
 */
record FolderInTar(String path, NavigableMap<String, SourceFile> files, String prefix)
    implements SourceFolder {
  @Override
  public List<String> names() {
    return files.tailMap(prefix).keySet().stream()
        .takeWhile(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()).split("/", 2)[0])
        .distinct()
        .sorted()
        .toList();
  }

  @Override
  public SourceFolder folder(String name) {
    return new FolderInTar(pathOf(name), files, prefix + name + "/");
  }

  @Override
  public Optional<SourceFile> find(String name) {
    return Optional.ofNullable(files.get(prefix + name)).map(file -> file.named(pathOf(name)));
  }

  @Override
  public boolean isArchived() {
    return true;
  }
}
