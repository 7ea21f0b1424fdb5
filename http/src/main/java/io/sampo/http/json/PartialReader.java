package io.sampo.http.json;

import io.sampo.cluster.snapshot.ShardManifest;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Readers of requests about parts of snapshots, and of those about backups. */
public final class PartialReader {
  private PartialReader() {}

  /** Another server, and the key for it. */
  public record Source(URI server, @Nullable String apiKey) {}

  /** What a server says that it has of a shard. */
  public static ShardManifest manifest(Json json) {
    var fields = Fields.of(json, "SnapshotManifest");
    return new ShardManifest(
        new HashSet<>(fields.required("files", files -> Read.list(files, Read::text))),
        fields.optional("indexes", Read::text));
  }

  /** The server from which a shard is to be brought up to date. */
  public static Source source(Json json) {
    var fields = Fields.of(json, "PartialSnapshotRecoverFrom");
    return new Source(
        fields.required("peer_url", RecoveryReader::location),
        fields.optional("api_key", Read::text));
  }

  /** The collections that a request about backups names; none = all. */
  public static List<String> collections(Json json) {
    return Fields.of(json, "BackupRequest")
        .only("collections")
        .or("collections", names -> Read.list(names, Read::text), List.of());
  }
}
