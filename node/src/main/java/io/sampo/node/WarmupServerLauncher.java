package io.sampo.node;

import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.grpc.GrpcServer;
import io.sampo.http.RestServer;
import io.sampo.node.warmup.Warmup;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ServerBinding;

/**
 * Starts private REST and gRPC servers for the JIT warm-up to send searches to. They run the same
 * code as the public servers, but listen on loopback, accept only a random read-only key, and have
 * no metrics or audit log.
 */
record WarmupServerLauncher(ActorSystem<?> system, ModuleSettingsFactory modules, NodeApi api) {
  private static final int ANY_PORT = 0;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  Warmup.Servers start(PointsApi points) {
    var key = UUID.randomUUID().toString();
    var security =
        ClientSecuritySettings.of(ApiKeyAuthenticator.of(List.of(), Optional.of(key), false));
    var host = InetAddress.getLoopbackAddress().getHostAddress();
    var unreported = new ResponseMetricsRecorder(InstantSource.system());
    var rest =
        RestServer.startPoints(
            system, modules.rest(host, ANY_PORT, security, () -> true), points, unreported);
    var grpc =
        GrpcServer.start(
            system,
            modules.grpc(host, ANY_PORT, Duration.ZERO, security),
            System::nanoTime,
            api.withPoints(points),
            unreported,
            () -> CompletableFuture.completedStage(true));
    Runnable stop =
        () ->
            List.of(rest, grpc)
                .forEach(bound -> bound.thenAccept(server -> server.terminate(STOP_TIMEOUT)));
    try {
      return new Warmup.Servers(port(rest), port(grpc), key, stop);
    } catch (CompletionException e) {
      stop.run();
      throw e;
    }
  }

  private static int port(CompletionStage<ServerBinding> server) {
    return server.toCompletableFuture().join().localAddress().getPort();
  }
}
