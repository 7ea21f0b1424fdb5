package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.proto.Points;
import io.sampo.storage.shard.InMemoryHardwareUsageCounter;
import java.util.Map;

/** Adds the hardware usage of a request to its response. */
public final class HardwareUsageInterceptor {
  private HardwareUsageInterceptor() {}

  /** Wraps a method so that it fills the {@code usage} field of responses that have one. */
  public static GrpcMethod of(GrpcMethod method) {
    return method instanceof GrpcMethod.Unary<?, ?> unary ? reporting(unary) : method;
  }

  private static <Q> GrpcMethod reporting(GrpcMethod.Unary<Q, ?> method) {
    return new GrpcMethod.Unary<Q, MessageLite>(
        method.name(),
        method.access(),
        method.prototype(),
        method.decoder(),
        method.fastPath(),
        method.collection(),
        call -> {
          var account = new InMemoryHardwareUsageCounter();
          return method
              .handler()
              .apply(call.chargedTo(account))
              .thenApply(response ->
                  response instanceof Message known ? with(known, account.report()) : response);
        });
  }

  private static Message with(Message response, Map<String, Long> sums) {
    var field = response.getDescriptorForType().findFieldByName("usage");
    if (field == null || sums.isEmpty()) {
      return response;
    }
    var hardware = Points.HardwareUsage.newBuilder();
    sums.forEach((counter, bytes) ->
        hardware.setField(hardware.getDescriptorForType().findFieldByName(counter), bytes));
    return response.toBuilder()
        .setField(field, Points.Usage.newBuilder().setHardware(hardware).build())
        .build();
  }
}
