package io.sampo.launcher;

import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the pods of {@code k8s/cluster.yaml} as local processes. Each has a network namespace and
 * gets a new address on every start. A hosts file stands in for cluster DNS.
 */
final class Pods implements AutoCloseable {
  private static final String SERVICE = "sampo-headless";
  private static final int STOP_SECONDS = 60;
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  private final Path folder;
  private final KubernetesManifest manifest = KubernetesManifest.read("cluster.yaml");
  private final Map<Integer, PodNetwork.Host> addresses = new TreeMap<>();
  private final Map<Integer, Process> running = new TreeMap<>();
  private final PodNetwork network;

  Pods(Path folder, PodNetwork network) throws IOException {
    this.network = network;
    this.folder = folder;
    var tool = Files.createDirectories(folder.resolve("bin")).resolve("getent");
    Files.writeString(
        tool,
        "#!/bin/sh\nexec awk -v name=\"$2\" '{ for (i = 2; i <= NF; i++) if ($i == name) print $1 }' \"%s\"\n"
            .formatted(hosts()));
    if (!tool.toFile().setExecutable(true)) {
      throw new IOException("cannot make " + tool + " a program");
    }
  }

  private PodNetwork.Host host(int pod) {
    return Objects.requireNonNull(addresses.get(pod), "the pod does not run");
  }

  private Path hosts() {
    return folder.resolve("hosts");
  }

  private Path data(int pod) {
    return folder.resolve("pod-" + pod);
  }

  /** Starts a pod at a previously unused address. */
  void start(int pod) throws IOException {
    addresses.put(pod, network.add());
    writeHosts();
    var builder = command(pod, "command");
    running.put(pod, builder.start());
  }

  private void writeHosts() throws IOException {
    var lines = new StringBuilder("127.0.0.1 localhost\n");
    addresses.forEach(
        (pod, host) ->
            lines.append("%s sampo-%d.%s %s\n".formatted(host.address(), pod, SERVICE, SERVICE)));
    Files.writeString(hosts(), lines);
  }

  /**
   * Builds a command from the manifest, with the environment that the manifest and Kubernetes would
   * provide.
   */
  private ProcessBuilder command(int pod, Object... path) throws IOException {
    var data = Files.createDirectories(data(pod));
    var builder =
        new ProcessBuilder(
                host(pod)
                    .running(
                        KubernetesManifest.command(
                            KubernetesManifest.at(manifest.container(), path))))
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(data.resolve("log").toFile()));
    var environment = builder.environment();
    manifest
        .environment()
        .forEach(
            (name, value) -> environment.put(name, value.orElse("").replace("/data", "" + data)));

    environment.put("POD_NAME", "sampo-" + pod);
    environment.put("POD_NAMESPACE", "default");
    environment.put("POD_LOOKS", "3");

    environment.put("SAMPO_BUILD", "never");
    environment.put(
        "SAMPO_JAVA_OPTS", "-Xmx256m -Dsun.net.inetaddr.ttl=1 -Djdk.net.hosts.file=" + hosts());
    environment.put("PATH", folder.resolve("bin") + ":" + environment.get("PATH"));
    return builder;
  }

  /** Runs the pod's preStop hook and returns its exit code. */
  int beforeStop(int pod, URI kubernetes) throws IOException, InterruptedException {
    var builder = command(pod, "lifecycle", "preStop", "exec", "command");
    builder.environment().put("KUBERNETES_PROXY", kubernetes.toString());
    var hook = builder.start();
    if (!hook.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
      hook.destroyForcibly();
      throw new IllegalStateException("the hook does not end: " + log(pod));
    }
    return hook.exitValue();
  }

  /** Kills a pod, as a node failure would. */
  void kill(int pod) throws IOException, InterruptedException {
    var process = running.remove(pod);
    if (process != null) {
      network.remove(host(pod));
      addresses.remove(pod);
      process.destroyForcibly().waitFor();
      writeHosts();
    }
  }

  /** Deletes the contents of a pod's volume. */
  void wipe(int pod) throws IOException {
    try (var files = Files.walk(data(pod).resolve("storage"))) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  RequestOutcome ask(int pod, String method, String path, String body) {
    var server = URI.create("http://" + host(pod).address() + ":6333");
    return RequestOutcome.to(
        server, method, path, Optional.of(body).filter(text -> !text.isEmpty()), RESPONSE_TIMEOUT);
  }

  /** Returns whether all running pods are ready and list the same {@code peers} peers. */
  boolean areOne(int peers) {
    var books = new ArrayList<List<String>>();
    for (var pod : running.keySet()) {
      if (!ask(pod, "GET", "/readyz", "").isOk()
          || !(ask(pod, "GET", "/cluster", "") instanceof RequestOutcome.Responded given)) {
        return false;
      }
      var names = new ArrayList<String>();
      given.result().path("peers").fieldNames().forEachRemaining(names::add);
      books.add(names.stream().sorted().toList());
    }
    return books.stream().distinct().count() == 1 && books.getFirst().size() == peers;
  }

  String log(int pod) {
    try {
      return Files.readString(data(pod).resolve("log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    running.values().forEach(Process::destroyForcibly);
  }
}
