package io.sampo.node.cli.admin;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.api.backup.BackupsApi.Verification;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client for the backup endpoints. It never retries, because a repeated restore would undo the
 * writes made since the first attempt.
 */
public record BackupClient(RestClient client) {

  /** Lists the backups in the connected node's snapshot store, oldest first. */
  public List<Backup> list() throws AdminException, InterruptedException {
    return List.of(client.get("/backups", Backup[].class));
  }

  /** Finds a backup by its name, or the latest one that has the collections. */
  public Optional<Backup> find(String name, List<String> collections)
      throws AdminException, InterruptedException {
    if (!name.equals(BackupsApi.LATEST)) {
      return list().stream().filter(backup -> backup.name().equals(name)).findFirst();
    }
    var warnings = new ArrayList<String>();
    var all = new BackupClient(client.withWarnings(warnings::add)).list();
    try {
      return BackupsApi.latest(all, warnings, collections);
    } catch (RejectedException e) {
      throw new AdminException(AdminException.Kind.UNAVAILABLE, e.rejection().text());
    }
  }

  /** Backs up the collections, or all if the list is empty. */
  public Backup create(List<String> collections, Duration timeout)
      throws AdminException, InterruptedException {
    return client.post("/backups", Map.of("collections", collections), timeout, Backup.class);
  }

  /**
   * Restores the given collections from a backup. An empty list restores every collection in the
   * backup.
   *
   * @param copy if set, the new name of the only collection
   */
  public void restore(
      String name, List<String> collections, @Nullable String copy, Duration timeout)
      throws AdminException, InterruptedException {
    var body =
        copy == null
            ? Map.of("collections", collections)
            : Map.of("collections", collections, "as", copy);
    client.post(path(name) + "/restore", body, timeout);
  }

  public void delete(String name, Duration timeout) throws AdminException, InterruptedException {
    client.delete(path(name), timeout);
  }

  public Verification verify(String name, Duration timeout)
      throws AdminException, InterruptedException {
    return client.post(path(name) + "/verify", Map.of(), timeout, Verification.class);
  }

  /**
   * Maps every collection name and alias on the server to its collection. Used to find out which
   * collections a restore would overwrite.
   */
  public Map<String, String> restoreTargets() throws AdminException, InterruptedException {
    var names = ClusterInspector.collectionNames(client);
    var targets = Aliases.all(client);
    names.forEach(name -> targets.putIfAbsent(name, name));
    return targets;
  }

  private static String path(String name) {
    return "/backups/" + RestClient.segment(name);
  }
}
