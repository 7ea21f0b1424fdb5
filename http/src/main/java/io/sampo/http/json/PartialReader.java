package io.sampo.http.json;

import io.sampo.cluster.snapshot.ShardManifest;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads partial snapshot requests and backup requests. */
public final class PartialReader {
  private PartialReader() {}

  /** The URL and API key of the server to recover from. */
  public record Source(URI server, @Nullable String apiKey) {}

  /** Reads the manifest of the shard files that the calling server already has. */
  public static ShardManifest manifest(Json json) {
    var fields = Fields.of(json, "SnapshotManifest");
    return new ShardManifest(
        new HashSet<>(fields.required("files", files -> Read.list(files, Read::text))),
        fields.optional("indexes", Read::text));
  }

  /** Reads the server from which a shard is to be updated. */
  public static Source source(Json json) {
    var fields = Fields.of(json, "PartialSnapshotRecoverFrom");
    return new Source(
        fields.required("peer_url", RecoveryReader::location),
        fields.optional("api_key", Read::text));
  }

  /** Reads the collection names of a backup request. An empty list means all collections. */
  public static List<String> collections(Json json) {
    return Fields.of(json, "BackupRequest")
        .only("collections")
        .or("collections", names -> Read.list(names, Read::text), List.of());
  }
}
