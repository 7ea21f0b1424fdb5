package io.sampo.grpc.mapping;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.error.BadCall;
import io.sampo.proto.Points;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadOptions.Consistency;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.model.WriteOptions.Ordering;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a request is to be carried out: the fields that all of a kind have under the same names.
 * Limits on time are seconds on the wire.
 */
public final class Options {
  /** 68 years: as good as no timeout, and within the range of a deadline in nanoseconds. */
  private static final long MAX_SECONDS = Integer.MAX_VALUE;

  private Options() {}

  /** How a read is to be carried out; what the client still waits shortens a longer limit. */
  public static ReadOptions read(Call<? extends Message> call) {
    var request = call.message();
    var limit = timeout(request);
    var deadline = call.timeout();
    var shorter =
        limit == null || (deadline != null && deadline.compareTo(limit) < 0) ? deadline : limit;
    var consistency = field(request, "read_consistency");
    return new ReadOptions(
            request.hasField(consistency)
                ? consistency((Points.ReadConsistency) request.getField(consistency))
                : null,
            shorter,
            call.affinity(),
            call.rights().readable())
        .chargedTo(call.usage())
        .reserving(call.memory());
  }

  private static Consistency consistency(Points.ReadConsistency consistency) {
    return switch (consistency.getValueCase()) {
      case FACTOR -> {
        if (consistency.getFactor() == 0) {
          throw new BadCall("read consistency factor can't be zero");
        }
        yield new Consistency.Factor(consistency.getFactor());
      }
      case TYPE ->
          new Consistency.Level(
              switch (consistency.getType()) {
                case All -> Consistency.Name.ALL;
                case Majority -> Consistency.Name.MAJORITY;
                case Quorum -> Consistency.Name.QUORUM;
                case UNRECOGNIZED ->
                    throw new BadCall(
                        "invalid read consistency type value " + consistency.getTypeValue());
              });
      case VALUE_NOT_SET -> throw new BadCall("invalid read consistency message");
    };
  }

  /** How a write is to be acknowledged. */
  public static WriteOptions write(Call<? extends Message> call) {
    var request = call.message();
    var ordering = (Points.WriteOrdering) request.getField(field(request, "ordering"));
    return new WriteOptions(
            (boolean) request.getField(field(request, "wait")),
            switch (ordering.getType()) {
              case Weak -> Ordering.WEAK;
              case Medium -> Ordering.MEDIUM;
              case Strong -> Ordering.STRONG;
              case UNRECOGNIZED ->
                  throw new BadCall("invalid write ordering type value " + ordering.getTypeValue());
            },
            timeout(request))
        .chargedTo(call.usage());
  }

  private static @Nullable Duration timeout(Message request) {
    var timeout = field(request, "timeout");
    return seconds(request.hasField(timeout), (long) request.getField(timeout));
  }

  private static FieldDescriptor field(Message request, String name) {
    return Objects.requireNonNull(request.getDescriptorForType().findFieldByName(name), name);
  }

  /** A limit in unsigned seconds, {@code null} where none is given. */
  public static @Nullable Duration seconds(boolean given, long seconds) {
    if (!given) {
      return null;
    }
    return Duration.ofSeconds(
        Long.compareUnsigned(seconds, MAX_SECONDS) > 0 ? MAX_SECONDS : seconds);
  }

  /** An unsigned 64-bit count as an {@code int}; what does not fit means "all there is". */
  static int count(long unsigned) {
    return Long.compareUnsigned(unsigned, Integer.MAX_VALUE) > 0
        ? Integer.MAX_VALUE
        : (int) unsigned;
  }
}
