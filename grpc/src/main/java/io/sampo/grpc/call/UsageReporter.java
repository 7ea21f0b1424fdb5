package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.proto.Points;
import java.util.Map;

/** Adds the hardware usage of a call, and the tokens that its models used, to its response. */
final class UsageReporter {
  private UsageReporter() {}

  /** Fills the {@code usage} field, if the response has one and there is anything to report. */
  static MessageLite withUsage(MessageLite response, RequestContext context) {
    Map<String, Long> hardware = context.usage() == null ? Map.of() : context.usage().report();
    Map<String, Long> tokens =
        context.inference() == null ? Map.of() : context.inference().tokens();
    if ((hardware.isEmpty() && tokens.isEmpty()) || !(response instanceof Message known)) {
      return response;
    }
    var field = known.getDescriptorForType().findFieldByName("usage");
    if (field == null) {
      return response;
    }

    var usage = Points.Usage.newBuilder();
    var counters = Points.HardwareUsage.getDescriptor();
    hardware.forEach((name, bytes) ->
        usage.getHardwareBuilder().setField(counters.findFieldByName(name), bytes));
    tokens.forEach((model, count) ->
        usage
            .getInferenceBuilder()
            .putModels(model, Points.ModelUsage.newBuilder().setTokens(count).build()));
    return known.toBuilder().setField(field, usage.build()).build();
  }
}
