package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import java.util.List;

/**
 * A sparse matrix of scores between sampled points and their nearest neighbors.
 *
 * @param ids the sampled points, ascending
 * @param cells the scores by row, best first
 */
public record DistanceMatrix(List<PointId> ids, List<Cell> cells) {
  public DistanceMatrix {
    ids = List.copyOf(ids);
    cells = List.copyOf(cells);
  }

  /** The score between two points, which are identified by their index in {@code ids}. */
  public record Cell(int row, int column, float score) {}
}
