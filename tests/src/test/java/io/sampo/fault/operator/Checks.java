package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Patience;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What must hold during a fault, and what must hold once the cluster is healthy again. */
final class Checks {
  private final Deployment deployment;
  private final Clients clients;

  /** The acknowledged metadata keys. Only the peers of one cluster can all have them. */
  private final Set<String> marks = new HashSet<>();

  private int attempts;

  Checks(Deployment deployment, Clients clients) {
    this.deployment = deployment;
    this.clients = clients;
  }

  /** Requires complete reads, one cluster and a true status. Requests may fail. */
  void duringFault(Dice dice) {
    var own = dice.fork();
    if (deployment.hasMajority()) {
      // The fault may have caused an election.
      Patience.SHORT.allows(this::mark);
    }
    requireOneCluster();
    for (var machine : deployment.serving()) {
      clients.write(machine, own.pick(List.of(Target.values())));
      clients.readable(machine);
    }
    Breach.FALSE_STATUS.ifLasting(() -> {
      clients.requireNoViolation();
      var serving = deployment.serving();
      return serving.isEmpty() ? Optional.empty() : untruthOf(own.pick(serving));
    });
  }

  /** Requires that every peer has all points and metadata, and that both can be changed. */
  void afterRecovery() {
    Breach.STUCK.unlessEventually("the metadata cannot be changed", this::mark);
    requireOneCluster();
    requireSameMetadata();
    clients.setWriting(false);
    for (var machine : deployment.machines()) {
      for (var target : Target.values()) {
        Breach.LOST.unlessEventually(
            "%s does not return all points of %s".formatted(machine, target),
            () -> clients.isComplete(machine, target));
      }
    }
    clients.update(PointLedger::settle);
    clients.setWriting(true);
    for (var target : Target.values()) {
      var through = deployment.machines().get(attempts++ % deployment.size());
      Breach.STUCK.unlessEventually(
          "%s cannot write to %s".formatted(through, target), () -> clients.write(through, target));
    }
    clients.requireNoViolation();
  }

  /** Changes the metadata, and requires that every peer gets the change or becomes unready. */
  void requireCurrentMetadata(Machine through) {
    Breach.UNAVAILABLE.unlessEventually("the metadata cannot be changed", () -> mark(through));
    requireOneCluster();
  }

  /** Changes the metadata, and returns whether these machines soon have the change. */
  boolean bringUpToDate(List<Machine> machines) {
    return Patience.SHORT.allows(this::mark)
        && Patience.SHORT.allows(
            () -> machines.stream().allMatch(it -> missingMarks(it).isEmpty()));
  }

  private Set<String> missingMarks(Machine machine) {
    var missing = new HashSet<>(marks);
    var keys = machine.get(Metadata.KEYS).ifOk().orElse(Json.object());
    keys.forEach(key -> missing.remove(key.asText()));
    return missing;
  }

  /** Requires that all peers come to show the same metadata. Every collection must be available. */
  void requireSameMetadata() {
    Breach.SPLIT.ifLasting(() -> Metadata.differenceAmong(deployment.machines()));
  }

  /** Requires that a text of deleted payloads leaves every file of every volume. */
  void requireErased(String text) {
    Breach.NOT_ERASED.ifLasting(() -> tracesOf(text).or(() -> tracesOf(text)));
  }

  /** One search can miss a file that is renamed meanwhile, so the caller makes two. */
  private Optional<String> tracesOf(String text) {
    var traces = new ArrayList<String>();
    for (var machine : deployment.machines()) {
      var files = machine.volume().filesWith(text);
      if (!files.isEmpty()) {
        traces.add("%s has them in %s".formatted(machine, files));
      }
    }
    return Optional.of("the payloads with %s were deleted, but %s".formatted(text, traces))
        .filter(_ -> !traces.isEmpty());
  }

  /** Returns the acknowledged metadata keys so far. */
  Set<String> marks() {
    return Set.copyOf(marks);
  }

  /** Exempts all other metadata, after a rollback or a flag that is documented to discard it. */
  void forfeitMetadataExcept(Set<String> earlier) {
    marks.retainAll(earlier);
  }

  /** Adds a metadata key through any peer with a leader, and returns whether one did. */
  private boolean mark() {
    return deployment.serving().stream().anyMatch(this::mark);
  }

  private boolean mark(Machine through) {
    var key = "mark-" + attempts++;
    return through.view().filter(view -> view.leader() != 0).isPresent()
        && through.put(Metadata.KEYS + "/" + key + "?wait=true&timeout=3", "true").isOk()
        && marks.add(key);
  }

  private void requireOneCluster() {
    Breach.SPLIT.ifLasting(() -> {
      clients.requireNoViolation();
      var byId = new HashMap<Long, Machine>();
      for (var machine : deployment.serving()) {
        var view = machine.view();
        if (view.isEmpty()) {
          return Optional.of(machine + " is ready, but in no cluster");
        }
        var twin = byId.put(view.get().peerId(), machine);
        if (twin != null) {
          return Optional.of("%s and %s are ready with one peer id".formatted(twin, machine));
        }
        var missing = missingMarks(machine);
        if (!missing.isEmpty()) {
          return Optional.of(
              "%s is ready without the acknowledged metadata %s".formatted(machine, missing));
        }
      }
      return Optional.empty();
    });
  }

  private Optional<String> untruthOf(Machine asked) {
    var status = asked.cli("status");
    var report = status.json();
    if (!report.has("health")) {
      return Optional.of("%s is ready, but has no status: %s".formatted(asked, status));
    }
    var untruths = new ArrayList<>(untruthsAboutPeers(report));
    var readable = clients.readable(asked);
    for (var collection : report.path("collections")) {
      var name = collection.path("name").asText();
      var health = collection.path("health").asText();
      var targets = Target.of(name);
      if (!health.equals("unavailable") && !readable.containsAll(targets)) {
        untruths.add("%s is called %s, but cannot be read".formatted(name, health));
      }
      // A shard key that no client reads may be the unavailable one.
      if (health.equals("unavailable") && targets.size() == 1 && readable.containsAll(targets)) {
        untruths.add(name + " is called unavailable, but can be read");
      }
    }
    return Waits.unless(
        untruths.isEmpty(), "on %s, %s: %s".formatted(asked, untruths, report.path("problems")));
  }

  private List<String> untruthsAboutPeers(JsonNode report) {
    var running = idsOf(deployment.machines());
    var serving = idsOf(deployment.serving());
    var untruths = new ArrayList<String>();
    for (var peer : report.path("peers")) {
      long id = peer.path("id").asLong();
      boolean up = peer.path("up").asBoolean();
      if (up ? !running.contains(id) : serving.contains(id)) {
        untruths.add("peer id %d is wrongly called %s".formatted(id, up ? "up" : "down"));
      }
      if (!up && report.path("health").asText().equals("healthy")) {
        untruths.add("the cluster is called healthy without peer id " + id);
      }
    }
    return untruths;
  }

  private static List<Long> idsOf(List<Machine> machines) {
    return machines.stream().flatMap(one -> one.view().stream()).map(ClusterView::peerId).toList();
  }
}
