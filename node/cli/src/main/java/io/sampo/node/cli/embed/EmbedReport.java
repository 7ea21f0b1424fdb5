package io.sampo.node.cli.embed;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run. The points that are left are counted in its last pass.
 *
 * @param embedded the vectors that this run stored
 * @param changed the points that were written while their text was embedded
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
