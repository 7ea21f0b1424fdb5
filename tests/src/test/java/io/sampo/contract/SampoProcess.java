package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.harness.Program;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import io.sampo.junit.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/** A server of this source tree, or of another build, started through {@code bin/sampo}. */
public final class SampoProcess extends ServerProcess implements Rest {
  /**
   * Restores the optimizing compiler and the warm-up, which the build turns off for the servers of
   * tests. Without that compiler, the vector kernels are about a hundred times slower.
   */
  public static final Map<String, String> PRODUCTION =
      Map.of("SAMPO_BUILD", "never", "JAVA_OPTS", "", "QDRANT__STORAGE__WARM_UP", "true");

  /** The exit code of a process that SIGABRT has ended. */
  private static final int ABORTED = 134;

  private final Map<String, String> environment;
  private Map<String, String> more = Map.of();
  private List<String> arguments = List.of();
  private Path launcher = launcher();

  private SampoProcess(Path folder, Map<String, String> environment) {
    super(
        Uncheck.get(() -> Files.createDirectories(folder)),
        FreePortAllocator.next(),
        FreePortAllocator.next());
    this.environment = Map.copyOf(environment);
  }

  /**
   * Returns the launcher set by the {@code sampo.launcher} property, or else that of this source
   * tree.
   */
  public static Path launcher() {
    var named = System.getProperty("sampo.launcher");
    if (named != null) {
      return Path.of(named);
    }
    return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
        .map(folder -> folder.resolve("bin/sampo"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no bin/sampo"));
  }

  /** Returns a file of the source tree that the launcher belongs to. */
  public static Path inTree(String path) {
    return launcher().resolve("../..").resolve(path).normalize();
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
    var server = launched(folder, environment);
    server.awaitReady();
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
    launcher = other;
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

  /** Waits up to {@code limit} until {@code /readyz} succeeds. */
  public void awaitReady(Duration limit) {
    awaitProbe("/readyz", limit);
  }

  @Override
  public Response send(Request request) {
    return Rest.at(url()).send(request);
  }

  /** Waits until the log has a text. */
  public void awaitOutput(String text) {
    Waits.untilTrue("the log has " + text, () -> !isAlive() || output().contains(text));
    assertThat(output()).contains(text);
  }

  /** Stops the server gracefully and returns its exit code. */
  public int stop() {
    running().destroy();
    return awaitExit();
  }

  /** Returns true if the JVM has aborted, as it does after a fatal signal in native code. */
  public boolean hasCrashed() {
    var started = process;
    return started != null && !started.isAlive() && started.exitValue() == ABORTED;
  }

  /** Returns the CPU time that the process has used. */
  public Duration cpuTime() {
    return running().info().totalCpuDuration().orElseThrow();
  }

  /** Returns a {@code sampo} command of that launcher, which never builds. */
  public static Program cli(List<String> arguments) {
    return Program.of(launcher(), arguments).with("SAMPO_BUILD", "never");
  }

  @Override
  protected Map<String, String> variables() {
    var variables = new HashMap<>(environment);
    variables.putAll(more);
    return variables;
  }

  /** The build and the soak test configure all servers through their own environment. */
  @Override
  protected boolean inherits(String variable) {
    return true;
  }

  /**
   * A shell that runs the tests in the background ignores SIGINT, and the server would inherit
   * that, so on Linux the command restores the default handler.
   */
  @Override
  protected List<String> command() {
    var command = new ArrayList<String>();
    if (System.getProperty("os.name").equals("Linux")) {
      command.addAll(List.of("env", "--default-signal=INT"));
    }
    command.add(launcher.toString());
    command.addAll(arguments);
    return command;
  }
}
