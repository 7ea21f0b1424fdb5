package io.sampo.node.sweep;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Uses one collection of a damaged site, and judges each response.
 *
 * <p>A wrong answer is never accepted. An error is accepted only if it names a damaged file, and:
 *
 * <ul>
 *   <li>the node is standalone. The trial then runs the salvage, if the status advises it;
 *   <li>every replica is damaged. The trial then waits for the repair; or
 *   <li>it restores from a damaged file of the store.
 * </ul>
 */
final class Trial {
  /** The request that meets the damage first. Later ones may only see the repair. */
  enum FirstUse {
    SCROLL,
    RETRIEVAL,
    FILTER,
    SEARCH,
    WRITE,
    BACKUP,
    SNAPSHOT,
    MERGE
  }

  private final Site site;
  private final Model model;
  private final StoredCopies copies;
  private final int replicas;
  private final Map<Damage, List<Damage.Target>> damages;
  private final FirstUse firstUse;

  /** The clients of the damaged peers. */
  private final List<Client> clients;

  private boolean salvaged;
  private String backup = "";
  private Model backedUp;

  Trial(
      Site site,
      Model model,
      Template template,
      Map<Damage, List<Damage.Target>> damages,
      Random random) {
    this(
        site,
        model,
        template,
        damages,
        damages.values().stream().flatMap(List::stream).map(Damage.Target::peer),
        random);
  }

  /** Creates the trial of a peer without damage, which accepts no error. */
  Trial(Client client, Model model, Template template, Random random) {
    this(client.site(), model, template, Map.of(), Stream.of(client.peer()), random);
  }

  private Trial(
      Site site,
      Model model,
      Template template,
      Map<Damage, List<Damage.Target>> damages,
      Stream<Integer> peers,
      Random random) {
    this.site = site;
    this.model = model.copy();
    this.backedUp = model;
    this.copies = Objects.requireNonNull(template.copies().get(model.name()));
    this.replicas = template.shape().replicas();
    this.damages = damages;
    this.firstUse = FirstUse.values()[random.nextInt(FirstUse.values().length)];
    var names = names(_ -> true);
    clients = peers.distinct().map(peer -> new Client(site, peer, names)).toList();
  }

  List<Damage> damages() {
    return List.copyOf(damages.keySet());
  }

  Stream<Integer> damagedPeers() {
    return clients.stream().map(Client::peer);
  }

  boolean wasSalvaged() {
    return salvaged;
  }

  @Override
  public String toString() {
    return "%s, first use %s, damaged %s"
        .formatted(
            model.name(),
            firstUse,
            targets(_ -> true).map(target -> site.folder().relativize(target.file())).toList());
  }

  /** Reads and writes. */
  void use() {
    var first = clients.getFirst();
    switch (firstUse) {
      case SCROLL -> attempt(() -> model.checkScroll(first));
      case RETRIEVAL -> attempt(() -> model.checkRetrieval(first));
      case FILTER -> attempt(() -> model.checkFilters(first));
      case SEARCH -> attempt(() -> model.checkSearches(first));
      case WRITE -> {}
      case BACKUP ->
          verify(first, attempt(() -> StoredCopies.backUp(first, model)), "a backup succeeds");
      case SNAPSHOT ->
          StoredCopies.checkSnapshot(
              first, attempt(() -> StoredCopies.snapshot(first, model)), model);
      case MERGE -> attempt(() -> merge(first));
    }
    attempt(() -> model.delete(first, Model.every(17, 0)));
    attempt(() -> model.upsert(first, Model.every(19, 1), 2));
    attempt(() -> model.setRank(first, Model.every(11, 1), 1002));
    attempt(() -> model.deleteRanks(first, 98, 102));
    if (hits(FileKind.Part.CONSENSUS)) {
      attempt(() -> model.addAlias(first));
    }
    for (var client : clients) {
      attempt(() -> model.checkRetrieval(client));
      attempt(() -> model.checkFilters(client));
      attempt(() -> model.checkSearches(client));
    }
  }

  /** Backs up, waits for the repair, and compares the replicas. */
  void finish() {
    var client = backupClient();
    backup = attempt(() -> StoredCopies.backUp(client, model));
    backedUp = model.copy();
    Health.await(site, model, replicas);
    for (int peer : site.peers()) {
      var reader = new Client(site, peer, client.damaged());
      attempt(() -> model.checkScroll(reader));
      if (hits(FileKind.Part.CONSENSUS)) {
        Patience.retry(() -> model.checkAliases(reader));
      }
    }
    Health.awaitGreen(site, model);
    Health.await(site, model, replicas);
    if (!copies.snapshots().isEmpty()) {
      checkSnapshotsAndArchive(client);
    }
  }

  /**
   * Restores the new backup, and checks those from before the damage.
   *
   * @param restorer gives the client of a new node that has a peer's store
   */
  void restore(Function<Integer, Client> restorer) {
    StoredCopies.checkBackup(restorer.apply(backupClient().peer()), backup, backedUp);
    if (hits(FileKind.BACKUP_DESCRIPTOR, FileKind.BACKUP_FILE)) {
      for (var holder : storeClients()) {
        fromDamagedStore(() ->
            StoredCopies.checkBackup(
                restorer.apply(holder.peer()),
                copies.backups().get(holder.peer()),
                copies.content()));
      }
    } else {
      int holder = backupClient().peer() % copies.backups().size();
      verify(
          restorer.apply(holder),
          copies.backups().get(holder),
          "a backup was taken before the damage");
    }
  }

  private Client backupClient() {
    return hits(FileKind.Part.STORE) ? storeClients().getFirst() : clients.getFirst();
  }

  private void checkSnapshotsAndArchive(Client client) {
    if (hits(FileKind.SNAPSHOT, FileKind.SNAPSHOT_CHECKSUM)) {
      storeClients()
          .forEach(holder ->
              fromDamagedStore(() ->
                  StoredCopies.checkSnapshot(
                      holder, copies.snapshots().get(holder.peer()), copies.content())));
    }
    if (hits(
        FileKind.ARCHIVE_CHUNK, FileKind.ARCHIVE_RANGE, FileKind.WAL, FileKind.BACKUP_DESCRIPTOR)) {
      fromDamagedStore(() -> StoredCopies.checkArchive(client, model));
    }
  }

  private static void verify(Client client, String backup, String claim) {
    try {
      client.call("POST /backups/" + backup + "/verify");
    } catch (Violation.Refusal e) {
      throw new Violation(claim + ", but cannot be restored: " + e.getMessage());
    }
  }

  private void merge(Client client) {
    client.call("PATCH " + model.path(), "{'hnsw_config': {'m': 3}}");
    var patience = new Patience();
    while (client.call("GET " + model.path()).path("status").asText().equals("yellow")) {
      patience.pauseOrThrow(new Violation("a merge does not end"));
    }
  }

  private void fromDamagedStore(Runnable restore) {
    try {
      restore.run();
    } catch (Violation.Refusal e) {
      // The request names a snapshot, so the error need not repeat that.
      boolean blamesSnapshot =
          hits(FileKind.SNAPSHOT) && e.names(List.of("This file cannot be restored"));
      if (!blamesSnapshot && !e.names(names(part -> part == FileKind.Part.STORE))) {
        throw e;
      }
    }
  }

  private void attempt(Runnable request) {
    var _ =
        attempt(() -> {
          request.run();
          return true;
        });
  }

  /** Repeats a request until it succeeds, as long as its errors are acceptable. */
  private <T> T attempt(Supplier<T> request) {
    var patience = new Patience();
    var names = names(part -> part != FileKind.Part.STORE);
    while (true) {
      try {
        return request.get();
      } catch (Violation.Refusal e) {
        Violation.unless(e.names(names), "an error does not name the damage: %s", e.getMessage());
        Violation.unless(
            replicas == 1 || (replicas == 2 && clients.size() == 2),
            "a request fails beside an intact replica: %s",
            e.getMessage());
        if (site.isCluster() || salvaged || !salvageIfAdvised()) {
          patience.pauseOrThrow(new Violation("nothing repairs the damage: " + e.getMessage()));
        }
      }
    }
  }

  /** Trials take turns, because each acknowledges the losses of all collections. */
  private boolean salvageIfAdvised() {
    synchronized (site) {
      salvaged = Salvage.runIfAdvised(clients.getFirst(), model, damages());
      if (salvaged) {
        clients.getFirst().call("DELETE /issues");
      }
      return salvaged;
    }
  }

  private boolean hits(FileKind.Part part) {
    return damages.keySet().stream().anyMatch(damage -> damage.kind().part == part);
  }

  private boolean hits(FileKind... kinds) {
    return damages.keySet().stream().map(Damage::kind).anyMatch(List.of(kinds)::contains);
  }

  private List<Client> storeClients() {
    return targets(part -> part == FileKind.Part.STORE)
        .map(target -> new Client(site, target.peer(), names(_ -> true)))
        .toList();
  }

  private List<String> names(Predicate<FileKind.Part> parts) {
    return targets(parts).map(Damage.Target::name).toList();
  }

  private Stream<Damage.Target> targets(Predicate<FileKind.Part> parts) {
    return damages.entrySet().stream()
        .filter(entry -> parts.test(entry.getKey().kind().part))
        .flatMap(entry -> entry.getValue().stream());
  }
}
