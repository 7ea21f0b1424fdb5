package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.sampo.harness.Json;
import java.util.Locale;

/**
 * The named vectors of a {@link Race}. A vector follows from its stamp. Its elements are multiples
 * of 1/64, so that dot products are exact in any order of summation.
 */
enum Space {
  DENSE(100),
  SPARSE(200),
  MULTI(300);

  static final int SIZE = 4;

  private static final int STEPS = 64;

  /** Lets the vectors of one stamp differ between the spaces. */
  private final int purpose;

  Space(int purpose) {
    this.purpose = purpose;
  }

  String json() {
    return name().toLowerCase(Locale.ROOT);
  }

  JsonNode vector(int stamp) {
    var json = Json.object();
    switch (this) {
      case DENSE -> addRow(json.putArray("rows"), stamp, 0);
      case MULTI -> {
        for (int row = 0; row < rows(stamp); row++) {
          addRow(json.withArrayProperty("rows").addArray(), stamp, row);
        }
      }
      case SPARSE -> {
        for (int i = 0; i < SIZE; i++) {
          if (element(stamp, 0, i) != 0) {
            json.withArrayProperty("indices").add(i);
            json.withArrayProperty("values").add(element(stamp, 0, i));
          }
        }
      }
    }
    return this == SPARSE ? json : json.path("rows");
  }

  private void addRow(ArrayNode array, int stamp, int row) {
    for (int i = 0; i < SIZE; i++) {
      array.add(element(stamp, row, i));
    }
  }

  /** Returns the sum over the query's rows of their best dot product with a row of the point. */
  double similarity(int query, int point) {
    double sum = 0;
    for (int one = 0; one < rows(query); one++) {
      double best = Double.NEGATIVE_INFINITY;
      for (int other = 0; other < rows(point); other++) {
        double dot = 0;
        for (int i = 0; i < SIZE; i++) {
          dot += element(query, one, i) * element(point, other, i);
        }
        best = Math.max(best, dot);
      }
      sum += best;
    }
    return sum;
  }

  private int rows(int stamp) {
    return this == MULTI ? 1 + stamp % 3 : 1;
  }

  /** Each sparse vector lacks one index, so that any two of them have some in common. */
  private double element(int stamp, int row, int index) {
    int step = Version.derive(stamp, purpose + SIZE * row + index, 2 * STEPS);
    if (this == SPARSE) {
      return index == stamp % SIZE ? 0 : (step + 1.0) / STEPS;
    }
    return (double) (step - STEPS) / STEPS;
  }
}
