package io.sampo.http.routes;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.Reservation;
import org.jspecify.annotations.Nullable;

/** The successful response of a REST endpoint. */
public sealed interface RestResponse {
  /** A result to wrap in the standard {@code result}, {@code status} and {@code time} envelope. */
  record Result(JsonValueWriter body) implements RestResponse {}

  /**
   * The result of a read, streamed into the standard envelope page by page.
   *
   * @param memory the request's reservation, charged for the JSON of one page
   * @param missing the shards that the result lacks, known after its last page; may be null
   */
  record Pages(JsonFragmentWriter first, Reservation memory, @Nullable MissingShards missing)
      implements RestResponse {
    /** Creates a result that cannot be partial. */
    public Pages(JsonFragmentWriter first, Reservation memory) {
      this(first, memory, null);
    }
  }

  /** JSON without the standard envelope. */
  record Bare(JsonValueWriter body) implements RestResponse {}

  /** The operation was started and the client does not wait for it. */
  record Accepted() implements RestResponse {}

  /** A file download. */
  record File(SnapshotsApi.Download download) implements RestResponse {}

  /** HTTP 304: the client already has all files of the requested partial snapshot. */
  record Unchanged() implements RestResponse {}

  /** Plain text. */
  record Text(int status, String text) implements RestResponse {}
}
