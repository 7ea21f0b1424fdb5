package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client for the archives of operations, and for restores to a moment. */
public record ArchiveClient(RestClient client) {

  /** What can be restored of one collection. */
  public record Archive(
      String id, String collection, boolean active, long retainSec, List<Range> ranges) {}

  public record Range(String from, String to, @Nullable String endReason) {}

  /**
   * How current the archive of a collection is.
   *
   * @param ageSec {@code null} if the peer that archives it does not respond
   * @param damage what was found missing or damaged within the last day
   */
  public record Status(
      String collection,
      @Nullable Double ageSec,
      boolean overdue,
      @Nullable String error,
      @Nullable String damage) {}

  /** The outcome of a restore of {@code source} into the new {@code collection}. */
  public record Restored(String source, String at, String collection) {}

  public List<Archive> list() throws AdminException, InterruptedException {
    return client.get("/archives").valueStream().map(ArchiveClient::archive).toList();
  }

  /** Returns an empty list for a server of an earlier release. */
  public List<Status> status() throws AdminException, InterruptedException {
    try {
      return client.get("/archives/status").valueStream().map(ArchiveClient::status).toList();
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.BAD_RESPONSE
          || e.kind() == AdminException.Kind.NOT_FOUND) {
        return List.of();
      }
      throw e;
    }
  }

  /** Waits until the new collection is complete. */
  public Restored restore(@Nullable String source, String at, String name, Duration timeout)
      throws AdminException, InterruptedException {
    var body = new HashMap<>(Map.of("at", at, "as", name));
    if (source != null) {
      body.put("collection", source);
    }
    var json = client.post("/restores", body, timeout);
    return new Restored(json.path("collection").asText(), json.path("at").asText(), name);
  }

  private static Archive archive(JsonNode json) {
    return new Archive(
        json.path("id").asText(),
        json.path("collection").asText(),
        json.path("active").asBoolean(),
        json.path("retain_sec").asLong(),
        json.path("ranges")
            .valueStream()
            .map(
                range ->
                    new Range(
                        range.path("from").asText(),
                        range.path("to").asText(),
                        range.path("end_reason").textValue()))
            .toList());
  }

  private static Status status(JsonNode json) {
    return new Status(
        json.path("collection").asText(),
        json.has("age_sec") ? json.path("age_sec").asDouble() : null,
        json.path("overdue").asBoolean(),
        json.path("error").textValue(),
        json.path("damage").textValue());
  }
}
