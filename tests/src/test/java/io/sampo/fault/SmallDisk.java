package io.sampo.fault;

import io.sampo.peers.Peer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A size-limited tmpfs for a peer's storage, which tests can fill. Only root can mount one. An
 * fsync on it costs nothing.
 */
record SmallDisk(Path storage) implements AutoCloseable {
  private static final int BLOCK_BYTES = 4096;

  /** Thrown if the file system cannot be mounted. */
  static final class MountFailedException extends Exception {
    private static final long serialVersionUID = 1;

    MountFailedException(String why) {
      super(why);
    }
  }

  /** Mounts a disk for a peer that has never been started. */
  static SmallDisk of(Peer peer, String size) throws IOException, MountFailedException {
    var storage = Files.createDirectories(folder(peer));
    var failed = run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", storage.toString());
    if (!failed.isEmpty()) {
      throw new MountFailedException(failed);
    }
    return new SmallDisk(storage);
  }

  /** Returns the peer's small disk, if it has one. */
  static Optional<SmallDisk> of(Peer peer) {
    try {
      var folder = folder(peer);
      return Files.exists(folder) && Files.getFileStore(folder).type().equals("tmpfs")
          ? Optional.of(new SmallDisk(folder))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path folder(Peer peer) {
    return peer.process().folder().resolve("storage");
  }

  private Path ballast() {
    return storage.resolve("ballast");
  }

  /** Takes all free space. */
  void fill() {
    var block = new byte[BLOCK_BYTES];
    try (var out =
        Files.newOutputStream(ballast(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left") && space() > 0) {
        throw new UncheckedIOException(e);
      }
    }
  }

  long space() {
    try {
      return Files.getFileStore(storage).getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Frees the space that was filled. */
  void empty() {
    try {
      Files.deleteIfExists(ballast());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Unmounts the disk and discards its content. The peer must have exited. */
  @Override
  public void close() {
    try {
      run("umount", storage.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command; returns its output on failure and an empty string on success. */
  private static String run(String... command) throws IOException {
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      return process.waitFor() == 0 ? "" : String.join(" ", command) + ": " + output.strip();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }
}
