package io.sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.junit.process.ServerProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A server of the extension: how it is started, and the requests that the extension sends it. */
final class PeerProcess extends ServerProcess {
  /**
   * A test ends before the optimizing compiler pays off. Without that compiler, scalar kernels are
   * faster than those of the Vector API.
   */
  private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -Dsampo.simd=false";

  /** Matches variables that are meant for the test's JVM, or for another server on this machine. */
  private static final Pattern FOREIGN =
      Pattern.compile(
          "(QDRANT|SAMPO|OTEL)_.*|RUN_MODE|JAVA_OPTS|(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS");

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

  private final List<String> command = new ArrayList<>();
  private final Map<String, String> variables = new HashMap<>();
  private final int p2pPort;

  /** Creates a server that joins the first of the earlier peers, if there is one. */
  PeerProcess(
      Path folder, PortReservations ports, ServerOptions options, List<PeerProcess> earlier) {
    super(folder, ports.next(), ports.next());
    this.p2pPort = ports.next();
    Installation.jdk().ifPresent(jdk -> variables.put("JAVA_HOME", jdk.toString()));
    command.addAll(List.of("bash", Installation.launcher().toString()));
    variables.put("JAVA_OPTS", QUICK_JVM);
    variables.put("SAMPO_JAVA_OPTS", options.javaOptions());
    variables.put(variable("storage.warm_up"), "false");
    variables.put(variable("cluster.p2p.port"), Integer.toString(p2pPort));
    if (options.peers() > 1) {
      variables.put(variable("cluster.enabled"), "true");
      variables.put(variable("cluster.p2p.control_port"), Integer.toString(ports.next()));
      // The first peer starts at the same time, and competes for the same processors.
      variables.put(
          variable("cluster.consensus.bootstrap_timeout_sec"), Long.toString(LIMIT.toSeconds()));
      command.addAll(List.of("--uri", peerUri()));
      if (!earlier.isEmpty()) {
        command.addAll(List.of("--bootstrap", earlier.get(0).peerUri()));
      }
    }
    variables.putAll(options.variables());
  }

  private String peerUri() {
    return "http://" + HOST + ":" + p2pPort;
  }

  @Override
  protected List<String> command() {
    return command;
  }

  @Override
  protected Map<String, String> variables() {
    return variables;
  }

  @Override
  protected boolean inherits(String variable) {
    return !FOREIGN.matcher(variable).matches();
  }

  /** Sends a request without a body and returns the response. Throws unless it succeeds. */
  String call(String method, String path) throws IOException {
    var connection = connect(path, REQUEST_LIMIT);
    connection.setRequestMethod(method);
    var key = variables.get(variable("service.api_key"));
    if (key != null) {
      connection.setRequestProperty("api-key", key);
    }
    int status = connection.getResponseCode();
    boolean succeeded = status == HttpURLConnection.HTTP_OK;
    try (var body = succeeded ? connection.getInputStream() : connection.getErrorStream()) {
      var text = body == null ? "" : new String(body.readAllBytes(), UTF_8);
      if (!succeeded) {
        throw new IOException(method + " " + url() + path + " got " + status + " " + text);
      }
      return text;
    }
  }
}
