package io.sampo.shard.residency;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats.FieldIndexStats;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;

/** Binary codec for the info and the segment statistics in a {@link ReplicaSummary}. */
final class ShardStatsCodec {
  record Content(ShardInfo info, List<SegmentStats> segments) {}

  private ShardStatsCodec() {}

  /** Encodes an idle shard, which has no error and no deferred points. */
  static byte[] write(ShardInfo info, List<SegmentStats> segments) {
    var out = ByteWriter.littleEndian().text(info.status().name());
    out.int64(info.points()).int64(info.indexedVectors()).int32(info.segments());
    out.int32(info.indexedPoints().size());
    info.indexedPoints().forEach((field, points) -> out.text(field.text()).int64(points));
    out.int64(info.vectorBytes()).int64(info.payloadBytes());
    out.list(segments, segment -> putSegment(out, segment));
    var check = info.indexCheck();
    return out.int64(check.expected())
        .int64(check.found())
        .int64(check.rebuilt())
        .int64(check.failed())
        .toBytes();
  }

  static Content read(byte[] bytes) {
    var in = ByteReader.littleEndian(bytes);
    var status = CollectionInfo.Status.valueOf(in.text());
    long points = in.int64();
    long indexedVectors = in.int64();
    int segments = in.int32();
    var indexed = new LinkedHashMap<JsonPath, Long>();
    for (int left = in.int32(); left > 0; left--) {
      indexed.put(JsonPath.of(in.text()), in.int64());
    }
    long vectorBytes = in.int64();
    long payloadBytes = in.int64();
    var stats = IntStream.range(0, in.int32()).mapToObj(_ -> getSegment(in)).toList();
    // The summaries of 0.6.0 and earlier end here.
    var check =
        in.hasRemaining()
            ? new IndexCheck(in.int64(), in.int64(), in.int64(), in.int64())
            : IndexCheck.NONE;
    return new Content(
        new ShardInfo(
            status,
            null,
            points,
            indexedVectors,
            segments,
            indexed,
            0,
            vectorBytes,
            payloadBytes,
            check),
        stats);
  }

  private static void putSegment(ByteWriter out, SegmentStats segment) {
    out.int32(segment.vectors().size());
    segment.vectors().forEach((name, vectors) -> putVectors(out.text(name), vectors));
    out.int32(segment.fieldIndexes().size());
    segment
        .fieldIndexes()
        .forEach((field, index) -> {
          var definition = new UpdateOperation.CreateFieldIndex(field, index.schema());
          out.block(OperationCodec.toBytes(definition, Stamp.BEGINNING, 1)).int64(index.points());
        });
    out.int32(segment.number()).flag(segment.appendable());
    out.int64(segment.points())
        .int64(segment.deletedPoints())
        .int64(segment.payloadBytes())
        .int64(segment.diskBytes());
  }

  private static SegmentStats getSegment(ByteReader in) {
    var vectors = new HashMap<String, VectorStats>();
    for (int left = in.int32(); left > 0; left--) {
      vectors.put(in.text(), getVectors(in));
    }
    var indexes = new HashMap<JsonPath, FieldIndexStats>();
    for (int left = in.int32(); left > 0; left--) {
      var definition =
          (UpdateOperation.CreateFieldIndex)
              OperationCodec.read(ByteBuffer.wrap(in.block())).operation();
      indexes.put(definition.field(), new FieldIndexStats(definition.schema(), in.int64()));
    }
    return new SegmentStats(
        in.int32(),
        in.flag(),
        in.int64(),
        in.int64(),
        0,
        0,
        vectors,
        in.int64(),
        in.int64(),
        indexes);
  }

  private static void putVectors(ByteWriter out, VectorStats vectors) {
    out.int32(vectors.size()).text(vectors.distance().name());
    out.int64(vectors.stored()).int64(vectors.deleted()).int64(vectors.bytes());
    var graph = vectors.graph();
    out.flag(graph != null);
    if (graph != null) {
      out.int64(graph.vectors()).int32(graph.m()).int32(graph.efConstruct());
    }
    out.flag(vectors.isLeftOut());
  }

  private static VectorStats getVectors(ByteReader in) {
    return new VectorStats(
        in.int32(),
        Distance.valueOf(in.text()),
        in.int64(),
        in.int64(),
        in.int64(),
        in.flag() ? new GraphStats(in.int64(), in.int32(), in.int32()) : null,
        in.flag());
  }
}
