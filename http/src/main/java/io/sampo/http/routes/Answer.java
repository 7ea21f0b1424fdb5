package io.sampo.http.routes;

import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.http.json.JsonBody;
import io.sampo.http.json.JsonPage;
import io.sampo.storage.model.Reservation;

/** The successful response of a REST endpoint. */
public sealed interface Answer {
  /** A result to wrap in the standard {@code result}, {@code status} and {@code time} envelope. */
  record Result(JsonBody body) implements Answer {}

  /**
   * The result of a read, streamed into the standard envelope page by page.
   *
   * @param memory the request's reservation, charged for the JSON of one page
   */
  record Pages(JsonPage first, Reservation memory) implements Answer {}

  /** JSON without the standard envelope. */
  record Bare(JsonBody body) implements Answer {}

  /** The operation was started and the client does not wait for it. */
  record Accepted() implements Answer {}

  /** A file download. */
  record File(SnapshotsApi.Download download) implements Answer {}

  /** The client already has all files of a partial snapshot. */
  record Unchanged() implements Answer {}

  /** Plain text. */
  record Text(int status, String text) implements Answer {}
}
