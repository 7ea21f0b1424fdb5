package io.sampo.grpc.services;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.ProtoFields;
import io.sampo.grpc.mapping.VectorOutputFormat;
import io.sampo.storage.model.ScoredPoint;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Builds the usual response of Qdrant's methods: a result in the first field, and the time. */
final class MethodResponses {
  private MethodResponses() {}

  /** Binds a handler that returns only the result of the response. */
  static <Q extends Message, A extends Message> GrpcMethod method(
      RequiredAccess access,
      MethodDescriptor<Q, A> method,
      Function<Call<Q>, CompletionStage<?>> handler) {
    return GrpcMethod.unary(
        access, method, call -> handler.apply(call).thenApply(result -> of(method, call, result)));
  }

  /** Returns a method's response. The result is a boolean, a message or a list of messages. */
  @SuppressWarnings("unchecked") // the builder of a message of type A builds messages of type A
  static <A extends Message> A of(MethodDescriptor<?, A> method, Call<?> call, Object result) {
    var marshaller = (PrototypeMarshaller<A>) method.getResponseMarshaller();
    var response = Objects.requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
    response.setField(response.getDescriptorForType().getFields().getFirst(), result);
    return (A) ProtoFields.put(response, "time", call.seconds()).build();
  }

  /**
   * Returns the response for lists of hits, with their vectors in a format that the client reads.
   */
  static <A extends Message> A ofHits(
      MethodDescriptor<?, A> method,
      Call<?> call,
      List<List<ScoredPoint>> hits,
      Function<VectorOutputFormat, Object> result) {
    return VectorOutputFormat.ofHits(call, hits, form -> of(method, call, result.apply(form)));
  }
}
