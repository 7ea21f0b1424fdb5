package io.sampo.fault.operator;

import com.google.common.collect.Maps;
import io.sampo.harness.Json;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The collections that a step may cost, because it destroys the only in-sync replica of a shard,
 * and the backup from which they return. No other collection may need one.
 */
final class Losses {
  private final Deployment deployment;
  private final Clients clients;
  private final Set<String> exposed = new TreeSet<>();
  private final Set<String> deleted = new TreeSet<>();
  private Map<Target, BitSet> backedUp = Map.of();
  private String backup = "";

  Losses(Deployment deployment, Clients clients) {
    this.deployment = deployment;
    this.clients = clients;
  }

  /** Prepares for the loss of these machines' volumes. The cluster must be healthy. */
  void expect(List<Machine> victims) {
    var ids = victims.stream().map(victim -> victim.id().orElseThrow()).toList();
    var collections =
        Target.COLLECTIONS.stream()
            .filter(name -> !deployment.layout(name).survivesLossOf(ids))
            .toList();
    deployment.note("%s have the only replica of a shard of %s", victims, collections);
    expectLossOf(collections);
  }

  /** Prepares for the loss of a shard of each of these collections. The cluster must be healthy. */
  void expectLossOf(Collection<String> collections) {
    exposed.addAll(collections);
    if (!exposed.isEmpty()) {
      clients.update(
          ledger -> backedUp = Maps.toMap(List.of(Target.values()), ledger::acknowledged));
      var names = Json.object("collections", exposed).toString();
      backup = deployment.call("POST", "/backups?wait=true", names).path("name").asText();
    }
  }

  boolean mayLose(String collection) {
    return exposed.contains(collection);
  }

  /** Deletes a collection that lacks a shard. Fails if a replica of each should have survived. */
  void giveUp(String collection, String reason) {
    Breach.LOST.unless(
        mayLose(collection),
        "every shard of %s had an in-sync replica on a surviving volume, but: %s",
        collection,
        reason);
    deployment.note("delete %s, because: %s", collection, reason);
    clients.setWriting(false);
    clients.forfeit(collection);
    deployment.drop(collection);
    deleted.add(collection);
  }

  /** Restores the collections that were given up, and returns whether there were any. */
  boolean restore() {
    if (deleted.isEmpty()) {
      return false;
    }
    deployment.note("restore %s from %s", deleted, backup);
    var names = Json.object("collections", deleted).toString();
    deployment.post("/backups/" + backup + "/restore?wait=true", names);
    clients.update(ledger ->
        backedUp.forEach((target, ids) -> {
          if (deleted.contains(target.collection)) {
            ledger.replace(target, ids);
          }
        }));
    exposed.removeAll(deleted);
    deleted.clear();
    return true;
  }
}
