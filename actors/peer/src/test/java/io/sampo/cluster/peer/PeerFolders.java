package io.sampo.cluster.peer;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;

/** Copies the folders of peers. */
final class PeerFolders {
  private record Version(long size, FileTime modified) {}

  private PeerFolders() {}

  /** Copies a folder that nothing writes to. */
  static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        var place = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(place);
        } else {
          Files.copy(file, place);
        }
      }
    }
  }

  /** Copies a folder of a running peer as it was at one moment, as a kill would leave it. */
  static void copyLive(Path from, Path to) {
    Polling.await(() -> {
      try {
        LocalDisk.INSTANCE.delete(to);
        var before = versions(from);
        copy(from, to);
        return versions(from).equals(before);
      } catch (IOException | UncheckedIOException e) {
        if (e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException) {
          return false;
        }
        throw new AssertionError(e);
      }
    });
  }

  private static Map<Path, Version> versions(Path folder) throws IOException {
    var versions = new HashMap<Path, Version>();
    try (var files = Files.walk(folder)) {
      for (var file : files.toList()) {
        versions.put(file, new Version(Files.size(file), Files.getLastModifiedTime(file)));
      }
    }
    return versions;
  }
}
