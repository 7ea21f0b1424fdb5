package io.sampo.fault.operator;

import io.sampo.harness.Program;
import io.sampo.harness.Violation;
import io.sampo.junit.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;

/** A peer's storage directory. */
record Volume(Path folder) {
  void wipe() {
    Shell.delete(folder);
  }

  void swapWith(Volume other) {
    Uncheck.run(() -> {
      var aside = Files.move(folder, folder.resolveSibling("swapped"));
      Files.move(other.folder, folder);
      Files.move(aside, other.folder);
    });
  }

  /** Returns the files that contain an ASCII text. The peer may run, and delete files meanwhile. */
  List<Path> filesWith(String text) {
    var search = Program.of("grep", "-rlF", text, ".").in(folder).with("LC_ALL", "C").apart().run();
    if (!search.errors().lines().allMatch(line -> line.endsWith("No such file or directory"))) {
      throw new Violation("a volume cannot be searched", search.toString());
    }
    return search.output().lines().map(Path::of).toList();
  }

  /** Returns the name and size of each file of the replicas. */
  Set<String> replicaFiles() {
    var replicas = folder.resolve("collections");
    var listing = Program.of("find", replicas, "-type", "f", "-printf", "%P %s\n");
    return Files.exists(replicas)
        ? listing.succeed().lines().collect(Collectors.toSet())
        : Set.of();
  }
}
