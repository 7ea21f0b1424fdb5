package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client for the backup endpoints. It never retries, because a repeated restore would undo the
 * writes made since the first attempt.
 */
public record BackupClient(RestClient client) {
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /**
   * A stored backup.
   *
   * @param creationTime in the server's time zone
   * @param addedBytes the size of the files that no earlier backup contained
   * @param schedule {@code null} for a backup that was made on request
   * @param archive the id of the archive that took it as a base, if any
   */
  public record Backup(
      String name,
      String creationTime,
      List<String> collections,
      long sizeBytes,
      long addedBytes,
      @Nullable String schedule,
      @Nullable String archive) {}

  /** What a successful verification has read. */
  public record Verification(String backup, int shards, int files, long sizeBytes) {}

  /** Lists the backups in the connected node's snapshot store, oldest first. */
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

  /**
   * Restores the given collections from a backup. An empty list restores every collection in the
   * backup.
   */
  public void restore(String name, List<String> collections, Duration timeout)
      throws AdminException, InterruptedException {
    client.post(path(name) + "/restore", Map.of("collections", collections), timeout);
  }

  public void delete(String name, Duration timeout) throws AdminException, InterruptedException {
    client.delete(path(name), timeout);
  }

  public Verification verify(String name, Duration timeout)
      throws AdminException, InterruptedException {
    var json = client.post(path(name) + "/verify", Map.of(), timeout);
    return new Verification(
        name, json.path("shards").asInt(), json.path("files").asInt(), json.path("size").asLong());
  }

  /** Returns the schedules with their state, as the REST API describes them. */
  public JsonNode schedules() throws AdminException, InterruptedException {
    return client.get("/backups/schedules");
  }

  public void putSchedule(String name, Map<String, ?> schedule)
      throws AdminException, InterruptedException {
    var json = new ObjectMapper().valueToTree(schedule).toString().getBytes(StandardCharsets.UTF_8);
    client.exchange("PUT", schedulePath(name), json, MAX_RESPONSE_BYTES);
  }

  public void deleteSchedule(String name) throws AdminException, InterruptedException {
    client.delete(schedulePath(name));
  }

  private static String schedulePath(String name) {
    return "/backups/schedules/" + RestClient.segment(name);
  }

  /**
   * Maps every collection name and alias on the server to its collection. Used to find out which
   * collections a restore would overwrite.
   */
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
        json.path("added").asLong(),
        json.path("schedule").textValue(),
        json.path("archive").textValue());
  }
}
