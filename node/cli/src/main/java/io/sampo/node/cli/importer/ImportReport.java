package io.sampo.node.cli.importer;

import java.util.List;

/**
 * The outcome of an import.
 *
 * @param equal true if the last comparison of every collection found no difference
 * @param passes how often the source was read, including the final comparison
 */
public record ImportReport(boolean equal, int passes, List<CollectionResult> collections) {
  /**
   * The outcome for one collection.
   *
   * @param points the source's points at the last comparison
   * @param written points written in all passes
   * @param deleted points deleted in all passes
   * @param missing points that are only in the source
   * @param extra points that are only on the target
   * @param changed points whose vectors or payloads differ
   * @param differences descriptions of all definition and alias differences, and of the first few
   *     differing points
   */
  public record CollectionResult(
      String name,
      long points,
      long written,
      long deleted,
      long missing,
      long extra,
      long changed,
      List<String> differences) {}
}
