package io.sampo.access;

import io.sampo.contract.SampoProcess;
import io.sampo.junit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster's peer on a {@link Host}. It has the usual ports, and no {@code service.host}. */
final class HostedServer extends ServerProcess {
  static final int METRICS_PORT = 6337;
  static final int CONTROL_PORT = 6336;

  private final Host host;
  private final List<String> arguments;
  private final Map<String, String> variables = new HashMap<>();

  HostedServer(Host host, Path folder, String... arguments) throws IOException {
    super(Files.createDirectories(folder), 6333, 6334);
    this.host = host;
    this.arguments = List.of(arguments);
    set("service.host", "");
    set("service.metrics_port", "" + METRICS_PORT);
    set("cluster.enabled", "true");
    set("cluster.p2p.control_port", "" + CONTROL_PORT);
  }

  /** Sets a key for later starts. An empty value unsets it. */
  void set(String key, String value) {
    variables.put(variable(key), value);
  }

  /** Starts the server and waits until it is ready. The metrics port never needs a credential. */
  void start() {
    launch();
    var url = "http://127.0.0.1:%d/readyz".formatted(METRICS_PORT);
    if (!poll(LIMIT, () -> !isAlive() || host.curl(url, List.of()).startsWith("HTTP/1.1 200"))
        || !isAlive()) {
      throw new IllegalStateException("Sampo is not ready. Its log:\n" + output());
    }
  }

  @Override
  protected List<String> command() {
    var command = new ArrayList<>(List.of(SampoProcess.launcher().toString()));
    command.addAll(arguments);
    return host.enter(command);
  }

  @Override
  protected Map<String, String> variables() {
    return variables;
  }

  @Override
  protected boolean inherits(String variable) {
    return true;
  }
}
