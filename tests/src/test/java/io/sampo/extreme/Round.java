package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One round against a running node without collections: fills it, sends the workload, restarts it,
 * checks that nothing was lost and deletes all collections. An odd seed restarts the node with
 * SIGKILL, an even one with SIGTERM.
 */
final class Round {
  private static final int CLIENTS = 16;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
  private static final Pattern STREAM_TIMEOUT = Pattern.compile("Response stream .* timed out");

  private final SampoProcess server;
  private final long seed;
  private final Report report;
  private final Ledger ledger = new Ledger();

  Round(SampoProcess server, long seed, Report report) {
    this.server = server;
    this.seed = seed;
    this.report = report;
  }

  /** Runs the round; false if it had to be abandoned, which leaves the node unfit for another. */
  boolean run(int requests) {
    try {
      long earlierTimeouts = streamTimeouts();
      var before = load(requests);
      checkTruncations(streamTimeouts() - earlierTimeouts);
      report.serverCpuTime(server.cpuTime());
      restart();
      verify(before);
      return true;
    } catch (IllegalStateException e) {
      var exit = server.isAlive() ? "" : "The node has exited. ";
      report.fault(exit + e.getMessage());
      return false;
    }
  }

  private Map<String, JsonNode> load(int requests) {
    try (var client = new Client(server)) {
      var sender = new Sender(client, report);
      var random = new SplittableRandom(seed);
      send(prepare(client, random.nextLong()), random, requests, sender);
      var state = new NodeState(client);
      if (!state.awaitRequestMemoryReleased()) {
        report.fault("Requests hold " + state.requestMemoryBytes() + " bytes on an idle node");
      }
      var contents = settledContents(state);
      contents.remove("points of " + Ledger.PATH);
      // The restart is to find acknowledged writes that are not applied yet.
      for (int i = 0; i < CLIENTS; i++) {
        ledger.write(new Draw(random.nextLong(), Size.MEDIUM), sender);
      }
      return contents;
    }
  }

  private Workload prepare(Client client, long fixtureSeed) {
    var description = client.fetch(new Request.Rest("GET", "/openapi.json", null));
    var schemas = new ApiSchemas(Json.parse(description.text()));
    var fixtures = new Fixtures(fixtureSeed);
    fixtures.create(client, schemas);
    ledger.create(client);
    var endpoints = new ArrayList<>(RestEndpoint.all(schemas));
    endpoints.addAll(GrpcEndpoint.all(client.services()));
    return new Workload(endpoints, fixtures, ledger, server.url());
  }

  private static void send(Workload workload, SplittableRandom seeds, int requests, Sender sender) {
    var idleClients = new Semaphore(CLIENTS);
    var actions = new ArrayList<CompletableFuture<Void>>();
    try (var clients = Executors.newFixedThreadPool(CLIENTS)) {
      while (actions.size() < requests && sender.inFlightAtExit().isEmpty()) {
        var step = workload.step(actions.size(), seeds.nextLong());
        int copies = step.isBurst() ? CLIENTS : 1;
        for (int i = 0; i < copies; i++) {
          idleClients.acquireUninterruptibly();
          actions.add(
              CompletableFuture.runAsync(() -> step.action().accept(sender), clients)
                  .whenComplete((_, _) -> idleClients.release()));
        }
      }
    }
    actions.forEach(CompletableFuture::join);
    if (!sender.inFlightAtExit().isEmpty()) {
      throw new IllegalStateException(
          sender.inFlightAtExit().stream()
              .map(Request::describe)
              .distinct()
              .collect(
                  Collectors.joining(
                      "\n    ", "The node stopped responding. In flight:\n    ", "")));
    }
  }

  private long streamTimeouts() {
    return STREAM_TIMEOUT.matcher(server.output()).results().count();
  }

  /** A streamed response may break off only because the request's own timeout has expired. */
  private void checkTruncations(long timeouts) {
    var truncated = report.truncated();
    if (truncated.size() > timeouts) {
      report.fault(
          "%d responses broke off, and only %d of them by their timeout:%n    %s"
              .formatted(truncated.size(), timeouts, String.join("\n    ", truncated)));
    }
  }

  private void restart() {
    if (seed % 2 != 0) {
      server.kill();
    } else {
      int exitCode = server.stop();
      if (exitCode != 0) {
        report.fault("SIGTERM ended the node with exit code " + exitCode);
      }
    }
    server.launch();
    server.awaitReady(READY_TIMEOUT);
  }

  private void verify(Map<String, JsonNode> before) {
    try (var client = new Client(server)) {
      var state = new NodeState(client);
      var after = settledContents(state);
      before.forEach((what, expected) -> {
        if (!expected.equals(after.get(what))) {
          report.fault(
              "The restart changed the %s from %.2000s to %.2000s"
                  .formatted(what, expected, after.get(what)));
        }
      });
      var lost = ledger.lostPoints(client);
      if (!lost.isEmpty()) {
        report.fault(
            "%d of %d acknowledged points are lost, such as %s"
                .formatted(lost.size(), ledger.acknowledgedPoints(), lost.getFirst()));
      }
      state.collections().forEach(name -> client.require("DELETE", Target.path(name), null));
    }
  }

  private Map<String, JsonNode> settledContents(NodeState state) {
    if (!state.awaitWritesApplied()) {
      report.fault("Acknowledged writes stay unapplied on an idle node");
    }
    return state.contents();
  }
}
