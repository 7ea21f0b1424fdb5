package io.sampo.node.cli.admin;

import io.sampo.cluster.api.backup.ArchivesApi.Archive;
import io.sampo.cluster.api.backup.ArchivesApi.Restored;
import io.sampo.cluster.api.backup.ArchivesApi.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client for the archives of operations, and for restores to a moment. */
public record ArchiveClient(RestClient client) {

  public List<Archive> list() throws AdminException, InterruptedException {
    return List.of(client.get("/archives", Archive[].class));
  }

  public List<Status> status() throws AdminException, InterruptedException {
    return List.of(client.get("/archives/status", Status[].class));
  }

  /** Returns how long a collection retains its changes, or 0 if it does not. */
  public long retainedSeconds(String collection) throws AdminException, InterruptedException {
    return client.get(path(collection)).at("/config/metadata/sampo_changes/retain_sec").asLong();
  }

  /** Switches a collection's archive and change stream on, or for 0 off. */
  public void retain(String collection, long seconds) throws AdminException, InterruptedException {
    var setting = seconds == 0 ? Map.of() : Map.of("retain_sec", seconds);
    client.patch(path(collection), Map.of("metadata", Map.of("sampo_changes", setting)));
  }

  private static String path(String collection) {
    return RestClient.collectionPath(collection);
  }

  /**
   * Waits until the collection's archive has a range that grows, and shows the errors that delay
   * it.
   */
  public void awaitGrowing(String collection, Poller poller)
      throws AdminException, InterruptedException {
    while (poller.retry(this::list).stream()
        .filter(archive -> archive.active() && archive.collection().equals(collection))
        .noneMatch(
            archive -> archive.ranges().stream().anyMatch(range -> range.endReason() == null))) {
      for (var status : poller.retry(this::status)) {
        if (status.collection().equals(collection) && status.error() != null) {
          poller.report(Progress.indeterminate("Retrying: " + status.error()));
        }
      }
      poller.pause();
    }
  }

  /** Waits until the new collection is complete. */
  public Restored restore(@Nullable String source, String at, String name, Duration timeout)
      throws AdminException, InterruptedException {
    var body = new HashMap<>(Map.of("at", at, "as", name));
    if (source != null) {
      body.put("collection", source);
    }
    return client.post("/restores", body, timeout, Restored.class);
  }
}
