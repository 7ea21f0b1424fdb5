package io.sampo.storage.qdrant;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.filter.FilterableSegment;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.qdrant.segment.DenseVectorStorageFormat;
import io.sampo.storage.qdrant.segment.VectorStorageFormat;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The vectors and payload indexes of a collection, as needed to read its points. */
final class QdrantCollectionSchema {
  private static final Duration FILTER_TIMEOUT = Duration.ofMinutes(1);

  private final QdrantJson json;
  private final Map<String, VectorStorageFormat> vectors;

  /**
   * The schemas of the payload indexes, without any indexed data. A filter builds a temporary index
   * for each point that it tests.
   */
  private final SegmentPayloadIndexes indexes = SegmentPayloadIndexes.empty();

  private record OnePoint(Point point, SegmentPayloadIndexes indexes) implements FilterableSegment {
    @Override
    public int rows() {
      return 1;
    }

    @Override
    public PointId id(int row) {
      return point.id();
    }

    @Override
    public boolean hasVector(int row, String name) {
      return point.vectors().containsKey(name);
    }
  }

  QdrantCollectionSchema(
      ParsedJsonValue config, Map<String, ParsedJsonValue> fields, QdrantJson json) {
    this.json = json;
    // Validate the dense vectors first. Unlike the REST parser, this check reports an unknown
    // datatype or distance by name.
    var dense = config.get("params").get("vectors");
    boolean unnamed = dense.get("size").value() instanceof Long;
    (unnamed ? List.of(dense) : dense.members().values()).forEach(DenseVectorStorageFormat::of);
    this.vectors =
        VectorStorageFormat.of(parse(config, () -> json.config(config.toMap())).params());
    var notBuilt =
        new SegmentPayloadIndexes.Failure(new UnsupportedOperationException("not built"), 0);
    fields.forEach((field, schema) ->
        indexes.unload(
            JsonPath.parse(field).orElseThrow(schema::invalid),
            parse(schema, () -> json.index(schema.as(Object.class))),
            notBuilt));
  }

  Map<String, VectorStorageFormat> vectors() {
    return vectors;
  }

  /** Compiles a filter from the WAL. Text conditions depend on the tokenizers of the indexes. */
  Predicate<Point> matcher(ParsedJsonValue source) {
    var filter = parse(source, () -> json.filter(source.toMap()));
    return point ->
        FilterPlan.of(filter, new OnePoint(point, indexes), Deadline.in("replay", FILTER_TIMEOUT))
            .newTest(_ -> point.payload())
            .test(0);
  }

  private static <T> T parse(ParsedJsonValue source, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw UnreadableQdrantDataException.unsupported(
          source.path(), "an unknown or invalid value (" + e.getMessage() + ")");
    }
  }
}
