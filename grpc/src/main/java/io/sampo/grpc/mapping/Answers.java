package io.sampo.grpc.mapping;

import io.sampo.proto.Points;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ScrollPage;
import io.sampo.storage.model.UpdateResult;
import java.util.List;

/** Maps points and update results to response messages. */
public final class Answers {
  private Answers() {}

  public static Points.RetrievedPoint record(PointRecord record, VectorForm form) {
    var result = Points.RetrievedPoint.newBuilder().setId(Ids.id(record.id()));
    if (record.payload() != null) {
      Values.members(record.payload(), result::putPayload);
    }
    if (record.vectors() != null) {
      result.setVectors(Vectors.output(record.vectors(), form));
    }
    Fields.set(record.shardKey(), key -> result.setShardKey(ShardKeys.key(key)));
    Fields.set(record.orderValue(), value -> result.setOrderValue(order(value)));
    return result.build();
  }

  public static List<Points.RetrievedPoint> records(List<PointRecord> records, VectorForm form) {
    return records.stream().map(record -> record(record, form)).toList();
  }

  public static Points.ScoredPoint hit(ScoredPoint hit, VectorForm form) {
    var result =
        Points.ScoredPoint.newBuilder()
            .setId(Ids.id(hit.id()))
            .setScore(hit.score())
            .setVersion(hit.version());
    if (hit.payload() != null) {
      Values.members(hit.payload(), result::putPayload);
    }
    if (hit.vectors() != null) {
      result.setVectors(Vectors.output(hit.vectors(), form));
    }
    Fields.set(hit.shardKey(), key -> result.setShardKey(ShardKeys.key(key)));
    Fields.set(hit.orderValue(), value -> result.setOrderValue(order(value)));
    return result.build();
  }

  public static List<Points.ScoredPoint> hits(List<ScoredPoint> hits, VectorForm form) {
    return hits.stream().map(hit -> hit(hit, form)).toList();
  }

  public static List<Points.BatchResult> batch(List<List<ScoredPoint>> batch, VectorForm form) {
    return batch.stream()
        .map(hits -> Points.BatchResult.newBuilder().addAllResult(hits(hits, form)).build())
        .toList();
  }

  private static Points.OrderValue order(OrderValue value) {
    return switch (value) {
      case OrderValue.Int(var number) -> Points.OrderValue.newBuilder().setInt(number).build();
      case OrderValue.Real(var number) -> Points.OrderValue.newBuilder().setFloat(number).build();
    };
  }

  public static Points.ScrollResponse.Builder page(ScrollPage page, VectorForm form) {
    var result = Points.ScrollResponse.newBuilder().addAllResult(records(page.points(), form));
    Fields.set(page.next(), next -> result.setNextPageOffset(Ids.id(next)));
    return result;
  }

  public static Points.UpdateResult update(UpdateResult update) {
    var result =
        Points.UpdateResult.newBuilder()
            .setStatus(
                switch (update.status()) {
                  case ACKNOWLEDGED -> Points.UpdateStatus.Acknowledged;
                  case COMPLETED -> Points.UpdateStatus.Completed;
                  case WAIT_TIMEOUT -> Points.UpdateStatus.WaitTimeout;
                });
    Fields.set(update.operationId(), result::setOperationId);
    return result.build();
  }
}
