package io.sampo.contract;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.VectorsFactory.vectors;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Points.PointStruct;
import io.sampo.harness.GrpcClients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that clients move to new connections without an error. */
@Timeout(120)
class ConnectionAgeContractTest {
  @AutoClose private static SampoProcess server;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = SampoProcess.start(folder, Map.of("QDRANT__SERVICE__MAX_CONNECTION_AGE_SEC", "1"));
  }

  @Test
  void theOfficialClientReconnectsWithCallsInFlight() throws Exception {
    Set<SocketAddress> connections = ConcurrentHashMap.newKeySet();
    try (var client = GrpcClients.official(server.grpcPort(), recording(connections))) {
      var params = VectorParams.newBuilder().setSize(1).setDistance(Distance.Dot).build();
      client.createCollectionAsync("c", params).get();
      long points = 0;

      while (connections.size() < 4) {
        var calls = new ArrayList<Future<?>>();
        for (int i = 0; i < 16; i++) {
          var point = PointStruct.newBuilder().setId(id(points++)).setVectors(vectors(1)).build();
          calls.add(client.upsertAsync("c", List.of(point)));
        }
        for (var call : calls) {
          call.get();
        }
      }

      assertThat(client.countAsync("c").get()).isEqualTo(points);
    }
  }

  @Test
  void anOldRestConnectionEndsOnlyWithAResponseThatSaysSo() throws IOException {
    try (var idle = connect()) {
      // A younger connection may get a lower age, so two in turn outlast the idle one's.
      for (int i = 0; i < 2; i++) {
        try (var younger = connect()) {
          boolean isLast;
          do {
            isLast = isLastResponse(younger);
          } while (!isLast);
          assertThat(younger.getInputStream().read()).isEqualTo(-1);
        }
      }

      assertThat(isLastResponse(idle)).isTrue();
    }
  }

  private static Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), server.httpPort());
  }

  /** Sends a request, and returns whether its response closes the connection. */
  private static boolean isLastResponse(Socket socket) throws IOException {
    socket.getOutputStream().write("HEAD /livez HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(US_ASCII));
    var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    var head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
    assertThat(head).first().asString().startsWith("HTTP/1.1");
    return head.contains("Connection: close");
  }

  private static ClientInterceptor recording(Set<SocketAddress> connections) {
    var tracer =
        new ClientStreamTracer() {
          @Override
          public void streamCreated(Attributes transport, Metadata headers) {
            connections.add(transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
          }
        };
    var tracers =
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return tracer;
          }
        };
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(tracers));
      }
    };
  }
}
