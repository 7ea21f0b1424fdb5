package io.sampo.node.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The backup endpoints. Nothing is retried: a repeated restore would undo the writes that followed
 * the first one.
 */
public record BackupClient(RestClient client) {
  /**
   * A stored backup.
   *
   * @param creationTime in the server's time zone
   * @param addedBytes the size of the files that no earlier backup contained
   */
  public record Backup(
      String name,
      String creationTime,
      List<String> collections,
      long sizeBytes,
      long addedBytes) {}

  /** Lists the backups that the connected node can reach, oldest first. */
  public List<Backup> list() throws AdminException, InterruptedException {
    return client.get("/backups").valueStream().map(BackupClient::backup).toList();
  }

  public Optional<Backup> find(String name) throws AdminException, InterruptedException {
    return list().stream().filter(backup -> backup.name().equals(name)).findFirst();
  }

  /** Backs up the collections, or all if the list is empty. */
  public Backup create(List<String> collections, Duration timeout)
      throws AdminException, InterruptedException {
    return backup(client.post("/backups", Map.of("collections", collections), timeout));
  }

  /** Restores the collections, or all of the backup if the list is empty. */
  public void restore(String name, List<String> collections, Duration timeout)
      throws AdminException, InterruptedException {
    client.post(path(name) + "/restore", Map.of("collections", collections), timeout);
  }

  public void delete(String name, Duration timeout) throws AdminException, InterruptedException {
    client.delete(path(name), timeout);
  }

  /** Maps each existing collection name and alias to the collection that a restore overwrites. */
  public Map<String, String> restoreTargets() throws AdminException, InterruptedException {
    var targets = new HashMap<String, String>();
    ClusterInspector.collectionNames(client).forEach(name -> targets.put(name, name));
    for (var alias : client.get("/aliases").path("aliases")) {
      targets.put(alias.path("alias_name").asText(), alias.path("collection_name").asText());
    }
    return targets;
  }

  private static String path(String name) {
    return "/backups/" + RestClient.segment(name);
  }

  private static Backup backup(JsonNode json) {
    return new Backup(
        json.path("name").asText(),
        json.path("creation_time").asText(),
        json.path("collections").valueStream().map(JsonNode::asText).toList(),
        json.path("size").asLong(),
        json.path("added").asLong());
  }
}
