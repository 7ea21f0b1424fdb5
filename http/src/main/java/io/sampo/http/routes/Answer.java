package io.sampo.http.routes;

import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.http.json.JsonBody;
import io.sampo.http.json.JsonPage;
import io.sampo.storage.model.Reservation;

/** What an endpoint answers when all went well. */
public sealed interface Answer {
  /** A result, to be put into the envelope. */
  record Result(JsonBody body) implements Answer {}

  /**
   * The result of a read, to be put into the envelope page by page.
   *
   * @param memory the reservation of the request, for the text of one page
   */
  record Pages(JsonPage first, Reservation memory) implements Answer {}

  /** JSON without an envelope. */
  record Bare(JsonBody body) implements Answer {}

  /** Begun, and not waited for. */
  record Accepted() implements Answer {}

  /** A file, to be saved by the client. */
  record File(SnapshotsApi.Download download) implements Answer {}

  /** Who asks has all of it already. */
  record Unchanged() implements Answer {}

  /** Plain text. */
  record Text(int status, String text) implements Answer {}
}
