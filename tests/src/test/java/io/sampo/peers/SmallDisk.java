package io.sampo.peers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.apache.commons.io.function.Uncheck;

/**
 * An ext4 file system for one peer's storage, which tests can fill, freeze and make read-only. Its
 * image is a sparse file beside the mount point. Only root can mount one. Thread-safe.
 *
 * <p>A shell, the <i>keeper</i>, mounts it and runs every command with the mount as its working
 * directory, so no command can reach another file system. When the keeper's input ends, it thaws
 * and unmounts the disk. That also happens if this JVM is killed.
 */
public final class SmallDisk implements AutoCloseable {
  /** Holds a round's data many times over. */
  public static final String DEFAULT_SIZE = "1g";

  private static final String EXIT_CODE = "exit code ";

  /** Its arguments are the image, the mount point and the size. */
  private static final String KEEPER =
      """
      trap '' HUP INT PIPE TERM
      truncate -s "$3" "$1" && mkfs.ext4 -q -m 0 "$1" || exit
      mount -o loop,noinit_itable "$1" "$2" && cd "$2" || exit
      while read -r command; do
        eval "$command" </dev/null
        echo "exit code $?"
      done
      exec >/dev/null 2>&1
      fsfreeze --unfreeze .
      cd / && umount --lazy "$2"
      """;

  private final Peer peer;
  private final Process keeper;
  private boolean closed;

  /** Mounts a new disk as the peer's storage. */
  SmallDisk(Peer peer, String size) {
    this.peer = peer;
    var point = Uncheck.get(() -> Files.createDirectories(peer.storage())).toAbsolutePath();
    var shell =
        new ProcessBuilder("sh", "-c", KEEPER, "sh", point + ".img", point.toString(), size);
    keeper = Uncheck.get(shell.redirectErrorStream(true)::start);
    run("true");
  }

  /** Returns whether this process may mount a disk. */
  public static boolean isPossible() {
    return System.getProperty("os.name").equals("Linux")
        && System.getProperty("user.name").equals("root");
  }

  /** Returns the free bytes. */
  public long space() {
    return peer.storage().toFile().getUsableSpace();
  }

  /** Takes all free space, as another process would. */
  public void fill() {
    run("fallocate -l \"$3\" filler; test -s filler"); // it keeps what it got before it failed
  }

  public void empty() {
    run("rm filler");
  }

  /** Leaves what a new file system has. The mount point itself cannot be deleted. */
  void erase() {
    run("find . -mindepth 1 ! -path ./lost+found -delete");
  }

  /** Makes every write block. A process that waits for one cannot be killed. */
  public void freeze() {
    run("fsfreeze --freeze .");
  }

  public void thaw() {
    run("fsfreeze --unfreeze .");
  }

  /** Makes every write fail, also to open files, which rule out a read-only remount. */
  public void makeReadOnly() {
    changeAttributes("+i");
  }

  public void makeWritable() {
    changeAttributes("-i");
  }

  /** Pauses the peer meanwhile, so that all files change at once for it, as in a remount. */
  private void changeAttributes(String change) {
    // A pass fails if a deletion that had begun ends under it.
    var command = "chattr -R %1$s . || chattr -R %1$s .".formatted(change);
    run(
        peer.isRunning()
            ? "kill -STOP %1$d; %2$s; code=$?; kill -CONT %1$d; test $code = 0"
                .formatted(peer.process().pid(), command)
            : command);
  }

  /** Does nothing once the disk is closed, because a peer may be removed during its fault. */
  private synchronized void run(String command) {
    if (closed) {
      return;
    }
    var output = new StringBuilder();
    try {
      var commands = keeper.outputWriter(StandardCharsets.UTF_8);
      commands.write(command + "\n");
      commands.flush();
      var lines = keeper.inputReader(StandardCharsets.UTF_8);
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals(EXIT_CODE + 0)) {
          return;
        }
        output.append(line).append('\n');
        if (line.startsWith(EXIT_CODE)) {
          break;
        }
      }
    } catch (IOException e) {
      output.append(e);
    }
    throw new IllegalStateException(
        "'%s' failed on a test's disk, which needs root: %s".formatted(command, output));
  }

  /** Thaws and unmounts the disk. A peer that still runs keeps its open files. */
  @Override
  public synchronized void close() {
    closed = true;
    Uncheck.run(() -> keeper.getOutputStream().close());
    keeper.onExit().join();
  }
}
