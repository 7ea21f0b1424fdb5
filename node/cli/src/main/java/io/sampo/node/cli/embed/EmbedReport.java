package io.sampo.node.cli.embed;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run. The counts of points without a vector are those of its last pass.
 *
 * @param embedded the vectors that this run has stored
 * @param changed the points that a client wrote between their reading and their update, which was
 *     therefore skipped
 * @param examples the first of the rejected points
 * @param settled true if the last pass found nothing to write
 * @param hashVector the vector with the hashes of the texts, unless it was deleted
 */
public record EmbedReport(
    String collection,
    String vector,
    long embedded,
    long withoutText,
    long rejected,
    long changed,
    List<Reject> examples,
    boolean settled,
    @Nullable String hashVector) {
  /** A point whose text cannot be embedded. */
  public record Reject(Object id, @Nullable Object shardKey, String reason) {}

  /** Returns the number of points that have a text, but not its vector. */
  public long left() {
    return rejected + changed;
  }
}
