package io.sampo.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;

/** Records the {@code grpc-encoding} header of each response. */
record HeaderRecorder(List<String> encodings) implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onHeaders(Metadata received) {
                var encoding =
                    received.get(
                        Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER));
                encodings.add(String.valueOf(encoding));
                super.onHeaders(received);
              }
            },
            headers);
      }
    };
  }
}
