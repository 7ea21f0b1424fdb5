package io.sampo.grpc;

import com.google.common.primitives.Floats;
import io.sampo.proto.Common;
import io.sampo.proto.JsonWithInt;
import io.sampo.proto.Points;

/** Encodes the gRPC requests that a node sends to itself to warm up. */
public final class WarmupRequestEncoder {
  private WarmupRequestEncoder() {}

  /**
   * Encodes a nearest-neighbor query; {@code using} is empty for the unnamed vector. A {@code
   * narrow} query skips unindexed segments and uses the smallest {@code hnsw_ef}.
   */
  public static byte[] query(
      String collection,
      String using,
      float[] vector,
      int limit,
      boolean withPayload,
      boolean narrow) {
    var query = Points.QueryPoints.newBuilder().setCollectionName(collection).setLimit(limit);
    query.getQueryBuilder().getNearestBuilder().getDenseBuilder().addAllData(Floats.asList(vector));
    if (!using.isEmpty()) {
      query.setUsing(using);
    }
    if (withPayload) {
      query.getWithPayloadBuilder().setEnable(true);
    }
    if (narrow) {
      query.getParamsBuilder().setIndexedOnly(true).setHnswEf(limit);
    }
    return query.build().toByteArray();
  }

  /** Encodes an upsert of one point with an unnamed vector and a payload, which waits. */
  public static byte[] upsert(String collection, long id, float[] vector) {
    var point = Points.PointStruct.newBuilder().setId(Common.PointId.newBuilder().setNum(id));
    point
        .getVectorsBuilder()
        .getVectorBuilder()
        .getDenseBuilder()
        .addAllData(Floats.asList(vector));
    point
        .putPayload("number", JsonWithInt.Value.newBuilder().setIntegerValue(id).build())
        .putPayload("text", JsonWithInt.Value.newBuilder().setStringValue("point " + id).build());
    return Points.UpsertPoints.newBuilder()
        .setWait(true)
        .setCollectionName(collection)
        .addPoints(point)
        .build()
        .toByteArray();
  }
}
