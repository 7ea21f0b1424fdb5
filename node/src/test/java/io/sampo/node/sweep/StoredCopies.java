package io.sampo.node.sweep;

import java.nio.file.Files;
import java.time.Instant;
import java.util.List;

/**
 * The backups and snapshots of a collection that were taken before any damage.
 *
 * @param content what they hold
 * @param backups their names, by the peer that stores them, as for the snapshots
 */
record StoredCopies(Model content, List<String> backups, List<String> snapshots) {
  static StoredCopies takeBackup(Site site, Model model) {
    return new StoredCopies(model.copy(), List.of(backUp(new Client(site, 0), model)), List.of());
  }

  /** Takes a backup and a snapshot on each peer, and starts an archive. */
  static StoredCopies takeAll(Site site, Model model) {
    var clients = site.peers().stream().map(peer -> new Client(site, peer)).toList();
    var copies =
        new StoredCopies(
            model.copy(),
            clients.stream().map(client -> backUp(client, model)).toList(),
            clients.stream().map(client -> snapshot(client, model)).toList());
    if (site.isCluster()) { // only the records of replicas that were copied have arrivals
      clients.getFirst().call("POST /backups/" + copies.backups.getFirst() + "/restore", "{}");
      Health.await(site, model, clients.size());
    }
    clients
        .getFirst()
        .call("PATCH " + model.path(), "{'metadata': {'sampo_changes': {'retain_sec': 86400}}}");
    awaitArchive(clients.getFirst());
    return copies;
  }

  /** Waits until the archive has all writes so far. */
  static void awaitArchive(Client client) {
    var now = Instant.now().plusMillis(1);
    Patience.retry(() -> {
      var archives = client.call("GET /archives");
      Violation.unless(
          archives.findValuesAsText("to").stream().map(Instant::parse).anyMatch(now::isBefore),
          "the archive does not grow: %s",
          archives);
    });
  }

  static String backUp(Client client, Model model) {
    return client
        .call("POST /backups", "{'collections': ['%s']}".formatted(model.name()))
        .path("name")
        .asText();
  }

  static String snapshot(Client client, Model model) {
    return client.call("POST " + model.path() + "/snapshots").path("name").asText();
  }

  /** Replaces the collection with a backup of it, and compares that. */
  static void checkBackup(Client client, String backup, Model expected) {
    client.call("DELETE " + expected.path());

    client.call("POST /backups/" + backup + "/restore", "{}");
    expected.checkScroll(client);
    expected.checkFilters(client);
  }

  /** Restores a snapshot under another name, and compares that. */
  static void checkSnapshot(Client client, String snapshot, Model expected) {
    var folder = client.site().home(client.peer()).resolve("snapshots", expected.name());
    var source =
        Client.JSON
            .createObjectNode()
            .put("location", folder.resolve(snapshot).toUri().toString())
            .put("priority", "snapshot");
    var listed = client.call("GET " + expected.path() + "/snapshots").findValuesAsText("name");
    Violation.unless(
        listed.contains(snapshot) || !Files.exists(folder.resolve(snapshot)),
        "%s is not listed",
        snapshot);
    var copy = expected.copyAs(expected.name() + "-snapshot");
    client.call("PUT " + copy.path() + "/snapshots/recover", source.toString());
    copy.checkScroll(client);
    client.call("DELETE " + copy.path());
  }

  /** Restores the archive's newest moment under another name, and compares that. */
  static void checkArchive(Client client, Model expected) {
    awaitArchive(client);
    var copy = expected.copyAs(expected.name() + "-archive");
    client.call(
        "POST /restores",
        "{'collection': '%s', 'at': 'latest', 'as': '%s'}".formatted(expected.name(), copy.name()));
    copy.checkScroll(client);
    client.call("DELETE " + copy.path());
  }
}
