package io.sampo.harness;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.commons.io.function.Uncheck;

/** Connects to a server's gRPC port on loopback. */
public final class GrpcClients {
  private GrpcClients() {}

  public static ManagedChannel channel(int port, ClientInterceptor... interceptors) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .intercept(interceptors)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /** Returns Qdrant's official client, without its check of the server's version. */
  public static QdrantClient official(int port, ClientInterceptor... interceptors) {
    return new QdrantClient(
        QdrantGrpcClient.newBuilder(channel(port, interceptors), true, false).build());
  }

  /** Adds headers to each call, which are given as names and values in turn. */
  public static ClientInterceptor headers(String... namesAndValues) {
    var headers = new Metadata();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.put(key(namesAndValues[i]), namesAndValues[i + 1]);
    }
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Keeps the trailers of the last call. */
  public static ClientInterceptor keepTrailers(AtomicReference<Metadata> trailers) {
    return MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers);
  }

  public static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns the result of a call, or throws its status. */
  public static <T> T done(Future<T> call) {
    try {
      return call.get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      throw e.getCause() instanceof StatusRuntimeException status
          ? status
          : new IllegalStateException(e);
    }
  }

  /** Describes a method whose messages are serialized. */
  public static MethodDescriptor<byte[], byte[]> rawMethod(String fullName) {
    var bytes =
        new MethodDescriptor.Marshaller<byte[]>() {
          @Override
          public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
          }

          @Override
          public byte[] parse(InputStream response) {
            return Uncheck.get(response::readAllBytes);
          }
        };
    return MethodDescriptor.newBuilder(bytes, bytes)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(fullName)
        .build();
  }
}
