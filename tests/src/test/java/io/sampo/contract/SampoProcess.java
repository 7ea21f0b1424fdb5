package io.sampo.contract;

import io.sampo.cluster.wire.FreePortAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A real server process, started through {@code bin/sampo} on free local ports with all files in
 * one directory. It can be stopped, killed and restarted on the same ports and files. Not
 * thread-safe. A process still running when the tests end is killed.
 */
public final class SampoProcess implements AutoCloseable {
  /**
   * Restores the optimizing compiler and the warm-up, which the build turns off for the servers of
   * tests. Without that compiler, the vector kernels are about a hundred times slower.
   */
  public static final Map<String, String> PRODUCTION =
      Map.of("SAMPO_BUILD", "never", "JAVA_OPTS", "", "QDRANT__STORAGE__WARM_UP", "true");

  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final Duration STOP_LIMIT = Duration.ofMinutes(1);

  /** The exit code of a process that SIGABRT has ended. */
  private static final int ABORTED = 134;

  private static final int POLL_MILLIS = 50;

  private final Path folder;
  private final int httpPort;
  private final int grpcPort;
  private final Map<String, String> environment;
  private Map<String, String> more = Map.of();
  private List<String> arguments = List.of();
  private Optional<Path> launcher = launcher();
  private @Nullable Process process;

  private SampoProcess(Path folder, Map<String, String> environment) {
    this.folder = folder;
    this.httpPort = FreePortAllocator.next();
    this.grpcPort = FreePortAllocator.next();
    this.environment = Map.copyOf(environment);
  }

  /**
   * Returns the launcher set by the {@code sampo.launcher} property, or else that of this source
   * tree.
   */
  public static Optional<Path> launcher() {
    var named = System.getProperty("sampo.launcher");
    if (named != null) {
      return Optional.of(Path.of(named));
    }
    for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      var candidate = at.resolve("bin/sampo");
      if (Files.isExecutable(candidate)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /** Starts a server with the default configuration and waits until it is ready. */
  public static SampoProcess start(Path folder) {
    return start(folder, Map.of());
  }

  /**
   * Starts a server and waits until it is ready.
   *
   * @param environment further variables, such as {@code QDRANT__SERVICE__API_KEY}
   */
  public static SampoProcess start(Path folder, Map<String, String> environment) {
    var server = new SampoProcess(folder, environment);
    server.start();
    return server;
  }

  /** Starts a server without waiting, see {@link #awaitReady}. */
  public static SampoProcess launched(Path folder, Map<String, String> environment) {
    var server = new SampoProcess(folder, environment);
    server.launch();
    return server;
  }

  /** Creates a server without starting it. */
  public static SampoProcess prepared(Path folder, Map<String, String> environment) {
    return new SampoProcess(folder, environment);
  }

  /** Sets the launcher for later starts, to run another build. */
  public void launcher(Path other) {
    launcher = Optional.of(other);
  }

  /** Sets the command-line arguments for later starts. */
  public void arguments(List<String> next) {
    arguments = List.copyOf(next);
  }

  /** Sets additional environment variables for later starts. */
  public void environment(Map<String, String> next) {
    more = Map.copyOf(next);
  }

  /**
   * Starts the server and waits until it is ready. After {@link #stop} or {@link #kill}, it uses
   * the same ports and files.
   */
  public void start() {
    launch();
    awaitReady();
  }

  /** Starts the server without waiting for readiness. */
  public void launch() {
    var command =
        new ArrayList<>(
            command(launcher.orElseThrow(() -> new IllegalStateException("no bin/sampo"))));
    command.addAll(arguments);
    var builder = new ProcessBuilder(command);
    builder.directory(folder.toFile());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    var env = builder.environment();
    env.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    env.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(httpPort));
    env.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpcPort));
    env.put("QDRANT__STORAGE__STORAGE_PATH", folder.resolve("storage").toString());
    env.put("QDRANT__STORAGE__SNAPSHOTS_PATH", folder.resolve("snapshots").toString());
    env.putAll(environment);
    env.putAll(more);
    try {
      var started = builder.start();
      process = started;
      Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the launch command. A shell that runs the tests in the background ignores SIGINT, and
   * the server would inherit that, so on Linux the command restores the default handler.
   */
  private static List<String> command(Path launcher) {
    return System.getProperty("os.name").equals("Linux")
        ? List.of("env", "--default-signal=INT", launcher.toString())
        : List.of(launcher.toString());
  }

  /** Waits until {@code /readyz} succeeds. */
  public void awaitReady() {
    awaitReady(START_LIMIT);
  }

  /** Waits up to {@code limit} until {@code /readyz} succeeds. */
  public void awaitReady(Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!isReady()) {
      if (!running().isAlive() || System.nanoTime() > deadline) {
        throw new IllegalStateException("did not become ready:\n" + output());
      }
      pause();
    }
  }

  private boolean isReady() {
    try (var http = new RawHttpClient(url())) {
      return http.send("GET", "/readyz", Optional.empty()).status() == 200;
    } catch (IOException _) {
      return false;
    }
  }

  /** Stops the server gracefully and returns its exit code. */
  public int stop() {
    running().destroy();
    return awaitExit();
  }

  /** Sends the process a signal, such as {@code STOP}. */
  public void signal(String name) {
    try {
      var kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start();
      if (kill.waitFor() != 0) {
        throw new IllegalStateException("no signal " + name + " to " + pid());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Kills the process, as {@code kill -9} does. */
  public void kill() {
    running().destroyForcibly();
    awaitExit();
  }

  /** Waits for the server to exit and returns its exit code. */
  public int awaitExit() {
    var ending = running();
    try {
      if (!ending.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        ending.destroyForcibly();
        throw new IllegalStateException("did not end in " + STOP_LIMIT + ":\n" + output());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    process = null;
    return ending.exitValue();
  }

  /** Returns true if the JVM has aborted, as it does after a fatal signal in native code. */
  public boolean hasCrashed() {
    var running = process;
    return running != null && !running.isAlive() && running.exitValue() == ABORTED;
  }

  public boolean isAlive() {
    var running = process;
    return running != null && running.isAlive();
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + httpPort);
  }

  public int httpPort() {
    return httpPort;
  }

  public int grpcPort() {
    return grpcPort;
  }

  public long pid() {
    return running().pid();
  }

  /** Returns the CPU time that the process has used. */
  public Duration cpuTime() {
    return running().info().totalCpuDuration().orElseThrow();
  }

  /** Returns the directory that holds all of the server's files. */
  public Path folder() {
    return folder;
  }

  /** Returns the server's output so far, across all restarts. */
  public String output() {
    try {
      return Files.exists(log()) ? Files.readString(log()) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path log() {
    return folder.resolve("sampo.log");
  }

  private Process running() {
    var running = process;
    if (running == null) {
      throw new IllegalStateException("not started");
    }
    return running;
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    if (isAlive()) {
      kill();
    }
  }
}
