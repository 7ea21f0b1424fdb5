package io.sampo.extreme;

import io.sampo.harness.Waits;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Sends the requests of a round and records their outcomes. Thread-safe. */
final class Sender {
  private final Client client;
  private final Report report;
  private final Queue<Request> inFlightAtExit = new ConcurrentLinkedQueue<>();

  Sender(Client client, Report report) {
    this.client = client;
    this.report = report;
  }

  Outcome send(Request request) {
    return record(request, () -> client.send(request));
  }

  /** Like {@link Client#fetch}. */
  Outcome fetch(Request.Rest request) {
    return record(request, () -> client.fetch(request));
  }

  /** The requests that failed because the server was gone; empty as long as it responds. */
  List<Request> inFlightAtExit() {
    return List.copyOf(inFlightAtExit);
  }

  private Outcome record(Request request, Supplier<Outcome> exchange) {
    long start = System.nanoTime();
    var outcome = exchange.get();
    var duration = Waits.since(start);
    if (outcome.kind() == Outcome.Kind.FAILED && isServerGone()) {
      inFlightAtExit.add(request);
    } else {
      report.record(request, outcome, duration);
    }
    return outcome;
  }

  private boolean isServerGone() {
    return client.send(new Request.Rest("GET", "/healthz", null)).kind() == Outcome.Kind.FAILED;
  }
}
