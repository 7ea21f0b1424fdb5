package io.sampo.shard.residency;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.model.CollectionInfo;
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
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;

/** Binary codec for the info and the segment statistics in a {@link ReplicaSummary}. */
final class ShardStatsCodec {
  private static final int GUESS_BYTES = 512;

  private ShardStatsCodec() {}

  /** Encodes an idle shard, which has no error and no deferred points. */
  static byte[] write(ShardInfo info, List<SegmentStats> segments) {
    return OperationCodec.bytes(
        GUESS_BYTES,
        out -> {
          out.order(ByteOrder.LITTLE_ENDIAN);
          putText(out, info.status().name());
          out.putLong(info.points()).putLong(info.indexedVectors()).putInt(info.segments());
          out.putInt(info.indexedPoints().size());
          info.indexedPoints()
              .forEach((field, points) -> putText(out, field.text()).putLong(points));
          out.putLong(info.vectorBytes()).putLong(info.payloadBytes()).putInt(segments.size());
          segments.forEach(segment -> putSegment(out, segment));
        });
  }

  static ShardInfo readInfo(byte[] bytes) {
    return getInfo(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
  }

  static List<SegmentStats> readSegments(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    var _ = getInfo(in);
    return IntStream.range(0, in.getInt()).mapToObj(_ -> getSegment(in)).toList();
  }

  private static ShardInfo getInfo(ByteBuffer in) {
    var status = CollectionInfo.Status.valueOf(getText(in));
    long points = in.getLong();
    long indexedVectors = in.getLong();
    int segments = in.getInt();
    var indexed = new LinkedHashMap<JsonPath, Long>();
    for (int left = in.getInt(); left > 0; left--) {
      indexed.put(JsonPath.of(getText(in)), in.getLong());
    }
    return new ShardInfo(
        status, null, points, indexedVectors, segments, indexed, 0, in.getLong(), in.getLong());
  }

  private static void putSegment(ByteBuffer out, SegmentStats segment) {
    out.putInt(segment.vectors().size());
    segment.vectors().forEach((name, vectors) -> putVectors(putText(out, name), vectors));
    out.putInt(segment.fieldIndexes().size());
    segment
        .fieldIndexes()
        .forEach((field, index) -> {
          var definition = new UpdateOperation.CreateFieldIndex(field, index.schema());
          putBytes(out, OperationCodec.toBytes(definition, Stamp.BEGINNING, 1))
              .putLong(index.points());
        });
    putFlag(out.putInt(segment.number()), segment.appendable());
    out.putLong(segment.points())
        .putLong(segment.deletedPoints())
        .putLong(segment.payloadBytes())
        .putLong(segment.diskBytes());
  }

  private static SegmentStats getSegment(ByteBuffer in) {
    var vectors = new HashMap<String, VectorStats>();
    for (int left = in.getInt(); left > 0; left--) {
      vectors.put(getText(in), getVectors(in));
    }
    var indexes = new HashMap<JsonPath, FieldIndexStats>();
    for (int left = in.getInt(); left > 0; left--) {
      var definition =
          (UpdateOperation.CreateFieldIndex)
              OperationCodec.read(ByteBuffer.wrap(getBytes(in))).operation();
      indexes.put(definition.field(), new FieldIndexStats(definition.schema(), in.getLong()));
    }
    return new SegmentStats(
        in.getInt(),
        getFlag(in),
        in.getLong(),
        in.getLong(),
        0,
        0,
        vectors,
        in.getLong(),
        in.getLong(),
        indexes);
  }

  private static void putVectors(ByteBuffer out, VectorStats vectors) {
    putText(out.putInt(vectors.size()), vectors.distance().name());
    out.putLong(vectors.stored()).putLong(vectors.deleted()).putLong(vectors.bytes());
    var graph = vectors.graph();
    putFlag(out, graph != null);
    if (graph != null) {
      out.putLong(graph.vectors()).putInt(graph.m()).putInt(graph.efConstruct());
    }
    putFlag(out, vectors.isLeftOut());
  }

  private static VectorStats getVectors(ByteBuffer in) {
    return new VectorStats(
        in.getInt(),
        Distance.valueOf(getText(in)),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        getFlag(in) ? new GraphStats(in.getLong(), in.getInt(), in.getInt()) : null,
        getFlag(in));
  }

  private static void putFlag(ByteBuffer out, boolean flag) {
    out.put((byte) (flag ? 1 : 0));
  }

  private static boolean getFlag(ByteBuffer in) {
    return in.get() != 0;
  }

  static ByteBuffer putText(ByteBuffer out, String text) {
    return putBytes(out, text.getBytes(UTF_8));
  }

  static String getText(ByteBuffer in) {
    return new String(getBytes(in), UTF_8);
  }

  private static ByteBuffer putBytes(ByteBuffer out, byte[] bytes) {
    return out.putInt(bytes.length).put(bytes);
  }

  private static byte[] getBytes(ByteBuffer in) {
    var bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }
}
