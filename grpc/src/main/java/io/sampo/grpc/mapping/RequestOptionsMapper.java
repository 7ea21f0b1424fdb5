package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOptions.Ordering;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Maps the options that all read or write requests share: timeout, consistency, ordering and wait.
 * It finds the fields by name. Timeouts are in seconds.
 */
public final class RequestOptionsMapper {

  private RequestOptionsMapper() {}

  /** Returns the read options, with the shorter of the request's timeout and the gRPC deadline. */
  public static ReadOptions read(Call<? extends Message> call) {
    var request = call.message();
    var limit = timeout(request);
    var deadline = call.timeout();
    var shorter =
        limit == null || (deadline != null && deadline.compareTo(limit) < 0) ? deadline : limit;
    var given = ProtoFields.get(request, "read_consistency", Points.ReadConsistency.class);
    return call.context()
        .beginRead(given == null ? null : consistency(given), shorter)
        .partial(call.missing());
  }

  private static Consistency consistency(Points.ReadConsistency consistency) {
    return switch (consistency.getValueCase()) {
      case FACTOR -> {
        if (consistency.getFactor() == 0) {
          throw new InvalidArgumentException("read consistency factor can't be zero");
        }
        yield new Consistency.Factor(consistency.getFactor());
      }
      case TYPE ->
          new Consistency.Level(ProtoFields.constant(consistency, "type", Consistency.Name.class));
      case VALUE_NOT_SET -> throw new InvalidArgumentException("invalid read consistency message");
    };
  }

  /** Returns the options of a point update, which also come from the call's metadata. */
  public static UpdateOptions update(Message request, RequestContext context) {
    return UpdateOptions.of(write(request, context), context);
  }

  public static WriteOptions write(Call<? extends Message> call) {
    return write(call.message(), call.context());
  }

  private static WriteOptions write(Message request, RequestContext context) {
    var ordering = (Points.WriteOrdering) request.getField(ProtoFields.field(request, "ordering"));
    return context.beginWrite(
        (boolean) request.getField(ProtoFields.field(request, "wait")),
        ProtoFields.constant(ordering, "type", Ordering.class),
        timeout(request));
  }

  /** Returns the timeout. Its cap of 68 years keeps a deadline in nanoseconds from overflowing. */
  public static @Nullable Duration timeout(Message request) {
    var seconds = ProtoFields.get(request, "timeout", Integer.class);
    return seconds == null ? null : Duration.ofSeconds(seconds);
  }
}
