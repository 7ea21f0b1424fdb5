package io.sampo.extreme;

import io.sampo.extreme.Endpoint.Effect;
import io.sampo.harness.Json;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The mix of requests in a round. A step depends only on its seed, not on earlier responses. */
final class Workload {
  /** One step in so many is a burst. The first comes early, so that a short round has one. */
  private static final int BURST_INTERVAL = 10_000;

  private static final int FIRST_BURST = 1000;

  private final Map<Effect, List<Endpoint>> endpoints;
  private final Fixtures fixtures;
  private final Ledger ledger;
  private final URI node;

  /**
   * Something that a client does.
   *
   * @param isBurst whether all clients do it at once
   */
  record Step(boolean isBurst, Consumer<Sender> action) {}

  Workload(List<Endpoint> endpoints, Fixtures fixtures, Ledger ledger, URI node) {
    this.endpoints = endpoints.stream().collect(Collectors.groupingBy(Endpoint::effect));
    this.fixtures = fixtures;
    this.ledger = ledger;
    this.node = node;
  }

  Step step(int number, long seed) {
    var random = new SplittableRandom(seed);
    if (number % BURST_INTERVAL == FIRST_BURST) {
      return new Step(true, burst(random.nextLong()));
    }
    var draw = new Draw(random.nextLong(), Size.draw(random));
    int ticket = random.nextInt(4000);
    if (ticket < 1) {
      return new Step(
          false, sender -> copyBySnapshot(fixtures.small(draw), fixtures.scratch(draw), sender));
    }
    if (ticket < 160) {
      return new Step(false, sender -> ledger.write(draw, sender));
    }
    var effect = effect(random.nextInt(2000));
    return new Step(
        false, sender -> sender.send(generate(effect, draw, fixtures.target(effect, draw))));
  }

  private static Effect effect(int ticket) {
    if (ticket < 1) {
      return Effect.CHANGE_SNAPSHOTS;
    }
    if (ticket < 6) {
      return Effect.CREATE_OR_DELETE_COLLECTION;
    }
    if (ticket < 22) {
      return Effect.CHANGE_SCHEMA;
    }
    if (ticket < 50) {
      return Effect.INSPECT;
    }
    if (ticket < 260) {
      return Effect.UPSERT_POINTS;
    }
    return ticket < 400 ? Effect.CHANGE_POINTS : Effect.READ_POINTS;
  }

  /** Requests that the heap can take one at a time, but not from all clients. */
  private Consumer<Sender> burst(long seed) {
    var draw = new Draw(seed, Size.HUGE);
    if (draw.oneIn(3)) {
      return sender -> ledger.write(new Draw(seed, Size.LARGE), sender);
    }
    var effect = draw.pick(List.of(Effect.READ_POINTS, Effect.UPSERT_POINTS));
    var request =
        draw.oneIn(2)
            ? generate(effect, draw, fixtures.target(effect, draw))
            : readOfAllWideVectors(draw);
    return sender -> sender.send(request);
  }

  private Request readOfAllWideVectors(Draw draw) {
    var path = fixtures.wide().path() + draw.pick(List.of("/points/query", "/points/scroll"));
    return new Request.Rest("POST", path, Map.of("limit", 999_999_999, "with_vector", true));
  }

  /** Takes a snapshot of one collection and recovers another from it, by a URL of the node. */
  private void copyBySnapshot(Target source, Target destination, Sender sender) {
    var created = sender.fetch(new Request.Rest("POST", source.path() + "/snapshots", null));
    if (!created.succeeded()) {
      return;
    }
    var name = Json.parse(created.text()).at("/result/name").asText();
    var snapshot = source.path() + "/snapshots/" + Target.encode(name);
    var location = Map.of("location", node + snapshot);
    sender.send(new Request.Rest("DELETE", destination.path(), null));
    sender.send(new Request.Rest("PUT", destination.path() + "/snapshots/recover", location));
    sender.send(new Request.Rest("DELETE", snapshot, null));
  }

  private Request generate(Effect effect, Draw draw, Target target) {
    return draw.pick(endpoints.getOrDefault(effect, List.of())).generate(draw, target);
  }
}
