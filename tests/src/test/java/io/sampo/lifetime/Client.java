package io.sampo.lifetime;

import io.sampo.harness.Request;
import io.sampo.harness.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends the requests of one life to the peers in turn, and records those that change something.
 * Only an outage excuses a server error. Thread-safe.
 */
final class Client {
  private final Servers servers;
  private final Outages outages;
  private final List<String> log = Collections.synchronizedList(new ArrayList<>());
  private final AtomicInteger turns = new AtomicInteger();
  private final AtomicInteger changesBeforeKill = new AtomicInteger(-1);
  private volatile boolean late;

  Client(Servers servers, Outages outages) {
    this.servers = servers;
    this.outages = outages;
  }

  /** Lets an outage fall into one of the next changes. */
  void arm(Plan.Kill kill) {
    late = kill.late() && servers.count() > 1;
    changesBeforeKill.set(kill.skipped());
  }

  boolean isArmed() {
    return changesBeforeKill.get() >= 0;
  }

  /** Sends a change once. */
  Response attempt(Request request) {
    boolean killed = changesBeforeKill.getAndDecrement() == 0;
    var response = send(request, killed ? outages.join(late) : outages.awaitCalm());
    note(request + " -> " + (response.excused() ? "unknown" : response.status()));
    return response;
  }

  /** Sends a change that is safe to repeat until its outcome is known. */
  Response insist(Request request) {
    return untilKnown(() -> attempt(request));
  }

  /** Like {@link #insist}, but leaves a planned outage to a later change. */
  Response prepare(Request request) {
    var response = read(request);
    note(request + " -> " + response.status());
    return response;
  }

  /** Sends a read, and again after an outage. */
  Response read(Request request) {
    return untilKnown(() -> send(request, outages.awaitCalm()));
  }

  /** Repeats an attempt as long as an outage hides its outcome. */
  static Response untilKnown(Supplier<Response> attempt) {
    return Stream.generate(attempt)
        .filter(response -> !response.excused())
        .findFirst()
        .orElseThrow();
  }

  private Response send(Request request, Outages.Turn turn) {
    int peer = request.peer();
    if (peer == Request.ANY_PEER) {
      peer = turns.getAndIncrement() % servers.count();
      peer = peer == turn.absent() ? (peer + 1) % servers.count() : peer;
    }
    var response = servers.send(peer, request);
    turn.done().run();
    return response.excusedIf(outages.happenedSince(turn.epoch()) && showsOutage(response));
  }

  /** An archive in the store of a peer that is down is not found, and the error names that peer. */
  private static boolean showsOutage(Response response) {
    return response.isOutage() || response.text().contains("do not respond, and may have more");
  }

  void note(String line) {
    log.add(line);
  }

  List<String> log() {
    return List.copyOf(log);
  }
}
