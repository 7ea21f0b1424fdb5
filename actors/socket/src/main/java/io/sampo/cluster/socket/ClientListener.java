package io.sampo.cluster.socket;

import io.sampo.runtime.ListenAddress;
import io.sampo.runtime.WarningLimiter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.impl.engine.server.HttpAttributes$;
import org.apache.pekko.http.impl.engine.server.MasterServerTerminator;
import org.apache.pekko.http.impl.engine.server.ServerTerminator;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.Http$;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.scaladsl.TLSPlacebo;
import org.apache.pekko.util.ByteString;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * Binds a port and runs a protocol on each connection. Pekko HTTP's own binding has no place for a
 * guard between TLS and the parser (decision 0040).
 */
public final class ClientListener {
  private final ActorSystem<?> system;
  private final ServerSettings settings;
  private final BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> tls;
  private final boolean isEncrypted;
  private final MasterServerTerminator terminator;
  private final WarningLimiter warnings =
      new WarningLimiter(LoggerFactory.getLogger(ClientListener.class), System::nanoTime);

  /** Creates a listener for one port, which uses TLS if {@code engines} is present. */
  public ClientListener(
      ActorSystem<?> system, ServerSettings settings, Optional<Supplier<SSLEngine>> engines) {
    this.system = system;
    this.settings = settings;
    isEncrypted = engines.isPresent();
    tls =
        engines.isPresent()
            ? TLS.create(engines.get(), TLSClosing.eagerClose())
            : TLSPlacebo.apply().asJava();
    terminator = new MasterServerTerminator(system.classicSystem().log());
  }

  /**
   * Starts accepting connections.
   *
   * @param protocol called once for each of them
   * @param onUnbound runs when the binding has closed the port, while the connections remain
   */
  public CompletionStage<ServerBinding> bind(
      String host,
      int port,
      Function<OpenConnection, Flow<SslTlsInbound, SslTlsOutbound, ServerTerminator>> protocol,
      Runnable onUnbound) {
    try {
      var acceptor =
          SocketAcceptor.bind(
              ListenAddress.of(host, port),
              settings,
              (socket, client) -> serve(socket, client, protocol.apply(socket.connection())));
      var _ = system.getWhenTerminated().thenRun(acceptor::unbind);
      return CompletableFuture.completedFuture(toServerBinding(acceptor, onUnbound));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void serve(
      SocketStage socket,
      InetSocketAddress client,
      Flow<SslTlsInbound, SslTlsOutbound, ServerTerminator> protocol) {
    var running =
        (isEncrypted ? loggingTlsFailures(client).viaMat(protocol, Keep.right()) : protocol)
            .join(tls)
            .watchTermination(Keep.both())
            .join(socket)
            .withAttributes(
                HttpAttributes$.MODULE$
                    .remoteAddress(client)
                    .and(
                        Http$.MODULE$.cancellationStrategyAttributeForDelay(
                            settings.streamCancellationDelay())))
            .run(system);
    terminator.registerConnection(running.first(), system.executionContext());
    var _ = running.second().whenComplete((_, _) -> terminator.removeConnection(running.first()));
  }

  /** Logs why a handshake fails, which the client often cannot tell. */
  private Flow<SslTlsInbound, SslTlsInbound, NotUsed> loggingTlsFailures(InetSocketAddress client) {
    return Flow.<SslTlsInbound>create()
        .mapError(
            SSLException.class,
            failure -> {
              warnings.warn(
                  "TLS with the client "
                      + client.getHostString()
                      + " failed: "
                      + failure.getMessage());
              return failure;
            });
  }

  private ServerBinding toServerBinding(SocketAcceptor acceptor, Runnable onUnbound) {
    return new ServerBinding(
        new Http.ServerBinding(
            acceptor.address(),
            () ->
                FutureConverters.asScala(
                    acceptor.unbind().thenRun(onUnbound).thenApply(_ -> BoxedUnit.UNIT)),
            timeout -> terminator.terminate(timeout, system.executionContext())));
  }
}
