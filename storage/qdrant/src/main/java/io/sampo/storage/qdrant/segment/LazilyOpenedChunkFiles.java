package io.sampo.storage.qdrant.segment;

import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The numbered page or chunk files of a Qdrant store. Each is opened on first use. Thread-safe. */
final class LazilyOpenedChunkFiles {
  private final SourceFolder folder;
  private final String prefix;
  private final String suffix;
  private final Map<Long, SourceFile> opened = new ConcurrentHashMap<>();

  LazilyOpenedChunkFiles(SourceFolder folder, String prefix, String suffix) {
    this.folder = folder;
    this.prefix = prefix;
    this.suffix = suffix;
  }

  SourceFile get(long number) {
    return opened.computeIfAbsent(number, _ -> folder.file(prefix + number + suffix));
  }
}
