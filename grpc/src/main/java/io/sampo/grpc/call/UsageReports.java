package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.proto.Points;
import io.sampo.storage.model.UsageAccount;
import io.sampo.storage.shard.UsageSums;
import java.util.Map;

/** Adds the hardware usage of a request to its response. */
public final class UsageReports {
  private UsageReports() {}

  /** Wraps a method so that it fills the {@code usage} field of responses that have one. */
  public static Method of(Method method) {
    return method instanceof Method.Unary<?, ?> unary ? reporting(unary) : method;
  }

  private static <Q> Method reporting(Method.Unary<Q, ?> method) {
    return new Method.Unary<Q, MessageLite>(
        method.name(),
        method.access(),
        method.prototype(),
        method.decoder(),
        method.fastPath(),
        method.collection(),
        call -> {
          var account = new UsageSums();
          return method
              .answer()
              .apply(call.chargedTo(account))
              .thenApply(
                  answer -> answer instanceof Message known ? with(known, account.sums()) : answer);
        });
  }

  private static Message with(Message answer, Map<UsageAccount.Counter, Long> sums) {
    var field = answer.getDescriptorForType().findFieldByName("usage");
    if (field == null || sums.isEmpty()) {
      return answer;
    }
    var hardware = Points.HardwareUsage.newBuilder();
    sums.forEach(
        (counter, bytes) ->
            hardware.setField(
                hardware.getDescriptorForType().findFieldByName(counter.label()), bytes));
    return answer.toBuilder()
        .setField(field, Points.Usage.newBuilder().setHardware(hardware).build())
        .build();
  }
}
