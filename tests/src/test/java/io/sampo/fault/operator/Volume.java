package io.sampo.fault.operator;

import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A peer's storage directory. */
record Volume(Path folder) {
  void wipe() {
    LocalCluster.delete(folder);
  }

  void swapWith(Volume other) {
    try {
      var aside = Files.move(folder, folder.resolveSibling("swapped"));
      Files.move(other.folder, folder);
      Files.move(aside, other.folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the files that contain an ASCII text. The peer may run, and delete files meanwhile. */
  List<Path> filesWith(String text) {
    var found = new ArrayList<Path>();
    var search =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            try {
              if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                found.add(folder.relativize(file));
              }
              return FileVisitResult.CONTINUE;
            } catch (IOException e) {
              return visitFileFailed(file, e);
            }
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return e instanceof NoSuchFileException
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        };
    try {
      Files.walkFileTree(folder, search);
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the name and size of each file of the replicas. */
  Set<String> replicaFiles() {
    var replicas = folder.resolve("collections");
    var found = new TreeSet<String>();
    if (!Files.exists(replicas)) {
      return found;
    }
    try (var files = Files.walk(replicas)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        found.add(replicas.relativize(file) + " " + Files.size(file));
      }
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
