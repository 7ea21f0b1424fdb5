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
