package io.sampo.node.cli.rows;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.ModelShape;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a vector must share with a collection's definition to be stored there.
 *
 * @param size the number of dimensions, or 0 for sparse vectors
 */
public record ColumnShape(Kind kind, int size) {
  public static final ColumnShape SPARSE = new ColumnShape(Kind.SPARSE, 0);

  /** The kinds of vectors. */
  public enum Kind {
    DENSE,
    MULTI,
    SPARSE
  }

  /**
   * Returns the shape of each vector in a collection's {@code config}. The unnamed one has the
   * empty name.
   */
  public static Map<String, ColumnShape> ofCollection(JsonNode config) {
    var shapes = new TreeMap<String, ColumnShape>();
    var dense = config.at("/params/vectors");
    if (dense.path("size").isNumber()) {
      shapes.put("", of(dense));
    } else {
      dense.forEachEntry((name, params) -> shapes.put(name, of(params)));
    }
    config.at("/params/sparse_vectors").forEachEntry((name, _) -> shapes.put(name, SPARSE));
    return shapes;
  }

  public static ColumnShape ofModel(ModelShape model) {
    int size = Objects.requireNonNullElse(model.size(), 0);
    return switch (model.type()) {
      case "sparse" -> SPARSE;
      case "multi" -> new ColumnShape(Kind.MULTI, size);
      default -> new ColumnShape(Kind.DENSE, size);
    };
  }

  private static ColumnShape of(JsonNode params) {
    return new ColumnShape(
        params.hasNonNull("multivector_config") ? Kind.MULTI : Kind.DENSE,
        params.path("size").asInt());
  }

  @Override
  public String toString() {
    return switch (kind) {
      case DENSE -> size + " dimensions";
      case MULTI -> "multivector of " + size + " dimensions";
      case SPARSE -> "sparse";
    };
  }
}
