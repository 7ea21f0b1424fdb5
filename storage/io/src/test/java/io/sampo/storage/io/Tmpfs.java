package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A small file system that really runs out of space. */
public record Tmpfs(Path path) implements AutoCloseable {
  /** Mounts one on a new folder. Without the right to do so, skips the test and says why. */
  public static Tmpfs mount(Path folder, String size) throws IOException {
    Files.createDirectories(folder);
    if (!run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", folder.toString())) {
      System.out.println("SKIPPED: a real full disk, because mounting a small tmpfs takes root");
      abort("mounting a small tmpfs takes root");
    }
    return new Tmpfs(folder);
  }

  private static boolean run(String... command) {
    try {
      var exit = new ProcessBuilder(command).start().onExit();
      return exit.orTimeout(1, TimeUnit.MINUTES).join().exitValue() == 0;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    assertThat(run("umount", "-l", path.toString())).isTrue();
  }
}
