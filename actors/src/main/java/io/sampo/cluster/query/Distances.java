package io.sampo.cluster.query;

import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.DistanceMatrix.Cell;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.Scores;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The nearest to each other of some points that have their vectors. */
public final class Distances {
  private Distances() {}

  /** At most so many others for each point. */
  public static DistanceMatrix among(
      List<ScoredPoint> points, String using, Distance distance, int limit, Deadline deadline) {
    if (points.size() < 2) {
      return new DistanceMatrix(List.of(), List.of());
    }
    var sorted = points.stream().sorted(Comparator.comparing(ScoredPoint::id)).toList();
    var values = sorted.stream().map(point -> vector(point, using)).toList();
    var cells = new ArrayList<Cell>();
    var similarities = new float[sorted.size()];
    try (var vectors = new VectorSet(distance, values)) {
      for (int row = 0; row < sorted.size(); row++) {
        deadline.check();
        vectors.compare(row, similarities);
        int from = row;
        IntStream.range(0, sorted.size())
            .filter(column -> column != from)
            .boxed()
            .sorted(Comparator.comparingDouble((Integer column) -> -similarities[column]))
            .limit(limit)
            .forEach(
                column ->
                    cells.add(
                        new Cell(from, column, Scores.displayed(distance, similarities[column]))));
      }
    }
    return new DistanceMatrix(sorted.stream().map(ScoredPoint::id).toList(), cells);
  }

  private static VectorValue vector(ScoredPoint point, String using) {
    return Objects.requireNonNull(Objects.requireNonNull(point.vectors()).get(using));
  }
}
