package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.net.URI;
import java.util.HashSet;
import org.jspecify.annotations.Nullable;

/** Reads partial snapshot requests. */
public final class PartialSnapshotRequestReader {
  private PartialSnapshotRequestReader() {}

  /** The URL and API key of the server to recover from. */
  public record Source(URI server, @Nullable String apiKey) {}

  /** Reads the manifest of the shard files that the calling server already has. */
  public static ShardManifest manifest(Json json) {
    var fields = JsonObjectAccessor.of(json, "SnapshotManifest");
    return new ShardManifest(
        new HashSet<>(fields.required("files", listOf(JsonValueConverters::text))),
        fields.optional("indexes", JsonValueConverters::text),
        fields.optional("data", JsonValueConverters::text));
  }

  /** Reads the URL and API key of the server from which to fetch a partial snapshot. */
  public static Source source(Json json) {
    var fields = JsonObjectAccessor.of(json, "PartialSnapshotRecoverFrom");
    return new Source(
        fields.required("peer_url", SnapshotRecoveryRequestReader::location),
        fields.optional("api_key", JsonValueConverters::text));
  }
}
