package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.proto.Points;
import io.sampo.storage.model.Reservation;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** Creates a call's {@link InferenceContext}, and reports the tokens that it used. */
final class CallInference {
  private static final AttributeKey<String> SUBJECT = AttributeKey.create("subject", String.class);

  private CallInference() {}

  /** Returns the request with the {@code sub} claim of its token. */
  static HttpRequest withSubject(HttpRequest request, @Nullable String subject) {
    return subject == null ? request : request.addAttribute(SUBJECT, subject);
  }

  static InferenceContext of(HttpRequest request, Reservation memory) {
    return InferenceContext.of(
        request.getAttribute(SUBJECT).orElse(null),
        request.getHeaders(),
        HttpHeader::lowercaseName,
        HttpHeader::value,
        memory);
  }

  static MessageLite withUsage(MessageLite response, @Nullable InferenceContext context) {
    if (context == null || context.tokens().isEmpty() || !(response instanceof Message known)) {
      return response;
    }
    var field = known.getDescriptorForType().findFieldByName("usage");
    if (field == null || !(known.getField(field) instanceof Points.Usage before)) {
      return response;
    }
    var models = Points.InferenceUsage.newBuilder();
    context
        .tokens()
        .forEach((model, tokens) ->
            models.putModels(model, Points.ModelUsage.newBuilder().setTokens(tokens).build()));
    return known.toBuilder()
        .setField(field, before.toBuilder().setInference(models).build())
        .build();
  }
}
