package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.ProtoFields.set;

import io.sampo.cluster.api.points.QueryError;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.proto.Points;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateResult;
import java.util.List;

/** Maps points and update results to response messages. */
public final class ResultMapper {

  private ResultMapper() {}

  public static Points.RetrievedPoint record(PointRecord record, VectorOutputFormat form) {
    var result = Points.RetrievedPoint.newBuilder().setId(PointIdMapper.id(record.id()));
    if (record.payload() != null) {
      JsonValueMapper.members(record.payload(), result::putPayload);
    }
    if (record.vectors() != null) {
      result.setVectors(VectorMapper.output(record.vectors(), form));
    }
    set(record.shardKey(), key -> result.setShardKey(ShardKeyMapper.key(key)));
    set(record.orderValue(), value -> result.setOrderValue(order(value)));
    return result.build();
  }

  public static List<Points.RetrievedPoint> records(
      List<PointRecord> records, VectorOutputFormat form) {
    return records.stream().map(record -> record(record, form)).toList();
  }

  public static Points.ScoredPoint hit(ScoredPoint hit, VectorOutputFormat form) {
    var result =
        Points.ScoredPoint.newBuilder()
            .setId(PointIdMapper.id(hit.id()))
            .setScore(hit.score())
            .setVersion(hit.version());
    if (hit.payload() != null) {
      JsonValueMapper.members(hit.payload(), result::putPayload);
    }
    if (hit.vectors() != null) {
      result.setVectors(VectorMapper.output(hit.vectors(), form));
    }
    set(hit.shardKey(), key -> result.setShardKey(ShardKeyMapper.key(key)));
    set(hit.orderValue(), value -> result.setOrderValue(order(value)));
    if (hit.prefetch() != null) {
      hit.prefetch().forEach(prefetch -> result.addPrefetch(prefetch(prefetch)));
    }
    return result.build();
  }

  public static List<Points.ScoredPoint> hits(List<ScoredPoint> hits, VectorOutputFormat form) {
    return hits.stream().map(hit -> hit(hit, form)).toList();
  }

  public static List<Points.BatchResult> batch(List<QueryResult> batch, VectorOutputFormat form) {
    return batch.stream()
        .map(query -> {
          var result = Points.BatchResult.newBuilder().addAllResult(hits(query.hits(), form));
          set(query.error(), error -> result.setError(error(error)));
          return result.build();
        })
        .toList();
  }

  private static Points.QueryBatchError error(QueryError error) {
    var result =
        Points.QueryBatchError.newBuilder()
            .setMessage(error.message())
            .setCode(
                switch (error.code()) {
                  case POINT_NOT_FOUND -> Points.QueryBatchErrorCode.PointNotFound;
                  case NOT_FOUND -> Points.QueryBatchErrorCode.NotFound;
                  case BAD_REQUEST -> Points.QueryBatchErrorCode.BadRequest;
                });
    set(error.point(), id -> result.setPointId(PointIdMapper.id(id)));
    return result.build();
  }

  private static Points.PrefetchResult prefetch(PrefetchResult prefetch) {
    var result = Points.PrefetchResult.newBuilder();
    if (prefetch.score() != null) {
      result.setScore(prefetch.score());
    } else if (prefetch.isHit()) {
      result.setUnscored(Points.PrefetchResultUnscored.getDefaultInstance());
    }
    prefetch.inner().forEach(inner -> result.addPrefetch(prefetch(inner)));
    return result.build();
  }

  private static Points.OrderValue order(OrderValue value) {
    return switch (value) {
      case OrderValue.Int(var number) -> Points.OrderValue.newBuilder().setInt(number).build();
      case OrderValue.Real(var number) -> Points.OrderValue.newBuilder().setFloat(number).build();
    };
  }

  public static Points.ScrollResponse.Builder page(ScrollPage page, VectorOutputFormat form) {
    var result = Points.ScrollResponse.newBuilder().addAllResult(records(page.points(), form));
    set(page.next(), next -> result.setNextPageOffset(PointIdMapper.id(next)));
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
    set(update.operationId(), result::setOperationId);
    set(update.changed(), result::setChanged);
    return result.build();
  }
}
