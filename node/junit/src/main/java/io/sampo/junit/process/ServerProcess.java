package io.sampo.junit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A server process on loopback, with all its files in one folder. It can be killed, paused and
 * restarted on the same ports and files, and it ends with this JVM. One thread controls it.
 */
public abstract class ServerProcess implements AutoCloseable {
  public static final String HOST = "127.0.0.1";

  /** The bound of each wait. Only a server that has failed should reach it. */
  public static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(15);
  private static final int POLL_MILLIS = 20;

  private final Path folder;
  private final Path log;
  private final int httpPort;
  private final int grpcPort;
  protected volatile @Nullable Process process;
  private volatile boolean paused;

  protected ServerProcess(Path folder, int httpPort, int grpcPort) {
    this.folder = folder;
    this.log = folder.resolve("sampo.log");
    this.httpPort = httpPort;
    this.grpcPort = grpcPort;
  }

  /** Returns the launcher and its arguments, for the next start. */
  protected abstract List<String> command();

  /** Returns the variables of the next start. They take precedence over the ports and paths. */
  protected abstract Map<String, String> variables();

  /** Returns true if the server inherits this variable from the JVM. */
  protected abstract boolean inherits(String variable);

  /** Returns the variable that sets a configuration key, such as {@code service.api_key}. */
  public static String variable(String key) {
    return "QDRANT__" + key.toUpperCase(Locale.ROOT).replace(".", "__");
  }

  /** Polls until the condition holds, and returns false if it did not within the limit. */
  public static boolean poll(Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      sleep();
    }
    return true;
  }

  /** Waits between two polls. */
  public static void sleep() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Starts the server without waiting for readiness. */
  public void launch() {
    // The shell becomes the server only once it gets a line, which is sent when its guard runs.
    var builder = Shell.prepare("read -r _ && exec \"$@\"", command()).directory(folder.toFile());
    var environment = builder.environment();
    environment.keySet().removeIf(name -> !inherits(name));
    environment.put(variable("service.host"), HOST);
    environment.put(variable("service.http_port"), Integer.toString(httpPort));
    environment.put(variable("service.grpc_port"), Integer.toString(grpcPort));
    environment.put(variable("storage.storage_path"), folder.resolve("storage").toString());
    environment.put(variable("storage.snapshots_path"), snapshots().toString());
    environment.putAll(variables());
    try {
      var started = builder.redirectOutput(Redirect.appendTo(log.toFile())).start();
      process = started;
      paused = false;
      try (var input = started.getOutputStream()) {
        var guard = Shell.atExit("kill -s KILL $1", started.pid());
        started.onExit().thenRun(guard::destroyForcibly);
        input.write('\n');
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until {@code /readyz} succeeds. */
  public void awaitReady() {
    awaitProbe("/readyz", LIMIT);
  }

  /** Waits until a health check succeeds. If it does not, the exception has the server's log. */
  public void awaitProbe(String path, Duration limit) {
    var started = running();
    if (!poll(limit, () -> !started.isAlive() || passes(path))) {
      throw failure("did not pass " + path + " within " + limit.toSeconds() + " s");
    }
    if (!started.isAlive()) {
      throw failure("exited with code " + started.exitValue() + " before it was ready");
    }
  }

  private boolean passes(String path) {
    try {
      var connection = connect(path, PROBE_LIMIT);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  /** Prepares a request on a connection of its own, which ignores the JVM's proxy settings. */
  public HttpURLConnection connect(String path, Duration limit) throws IOException {
    var connection =
        (HttpURLConnection) URI.create(url() + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout((int) limit.toMillis());
    connection.setReadTimeout((int) limit.toMillis());
    connection.setRequestProperty("Connection", "close");
    return connection;
  }

  private IllegalStateException failure(String what) {
    return new IllegalStateException("Sampo " + what + ". Its log:\n" + output());
  }

  /** Kills the process, as {@code kill -9} does. */
  public void kill() {
    running().destroyForcibly();
    awaitExit();
  }

  /** Freezes the process with SIGSTOP. Its connections stay open. */
  public void pause() {
    signal("STOP");
    paused = true;
  }

  public void resume() {
    signal("CONT");
    paused = false;
  }

  /** Sends the process a signal, such as {@code INT}. */
  public void signal(String name) {
    if (!isAlive()) {
      throw failure("is down, and cannot be sent SIG" + name);
    }
    Shell.run("kill -s " + name + " $1", pid(), InputStream.nullInputStream());
  }

  /** Waits for the server to exit and returns its exit code. */
  public int awaitExit() {
    var ending = running();
    if (!poll(LIMIT, () -> !ending.isAlive())) {
      ending.destroyForcibly();
      throw failure("did not end within " + LIMIT.toSeconds() + " s");
    }
    process = null;
    return ending.exitValue();
  }

  public boolean isAlive() {
    var started = process;
    return started != null && started.isAlive();
  }

  /** Returns true if the process is alive and not paused. */
  public boolean isRunning() {
    return !paused && isAlive();
  }

  public URI url() {
    return URI.create("http://" + HOST + ":" + httpPort);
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

  public Path folder() {
    return folder;
  }

  /** Returns the folder of snapshots, backups and archives, which the server creates on demand. */
  public Path snapshots() {
    return folder.resolve("snapshots");
  }

  /** Returns the server's output so far, across all restarts. */
  public String output() {
    try {
      return Files.exists(log) ? new String(Files.readAllBytes(log), UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the process, unless it was never started or its exit was awaited. */
  protected Process running() {
    var started = process;
    if (started == null) {
      throw new IllegalStateException("Sampo is not running");
    }
    return started;
  }

  @Override
  public void close() {
    if (isAlive()) {
      kill();
    }
  }
}
