package io.sampo.grpc.transport;

import io.sampo.cluster.socket.ClientListener;
import io.sampo.cluster.socket.ConnectionAges;
import io.sampo.cluster.socket.OpenConnection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.Setting;
import org.apache.pekko.http.impl.engine.http2.Http2Blueprint;
import org.apache.pekko.http.impl.engine.parsing.HttpHeaderParser;
import org.apache.pekko.http.impl.engine.server.ServerTerminator;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.util.ByteString;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/** Serves HTTP/2 with Pekko's stages, and places the guards of each connection between them. */
public final class Http2Transport {
  /** The most request data that one call buffers, for example while it waits for memory. */
  public static final int STREAM_WINDOW_BYTES = 512 << 10;

  /** The connection limit. Each official client holds three connections open, even when idle. */
  private static final int MAX_CONNECTIONS = 16_384;

  /** Pekko's stages throw on a client's malformed input, which is no error of the server. */
  private static final Attributes QUIET =
      Attributes.createLogLevels(
          Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff());

  private final ActorSystem<?> system;
  private final ServerSettings settings;
  private final HeaderLimits headerLimits;
  private final ConnectionAges ages;
  private final ShutdownNotice shutdown = new ShutdownNotice();
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

  /** Pekko's stages between messages and frames. */
  private final BidiFlow<
          org.apache.pekko.http.scaladsl.model.HttpResponse,
          FrameEvent,
          FrameEvent,
          org.apache.pekko.http.scaladsl.model.HttpRequest,
          ServerTerminator>
      messageLayer;

  /** Pekko's stages between frames and bytes. */
  private final BidiFlow<FrameEvent, ByteString, ByteString, FrameEvent, NotUsed> frameLayer;

  /**
   * Creates the transport of one server.
   *
   * @param headerBytes the limit on unusually large headers, for all open calls together
   */
  public Http2Transport(
      ActorSystem<?> system,
      long headerBytes,
      ConnectionAges ages,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    this.system = system;
    this.ages = ages;
    this.handler = handler;
    settings = createSettings(system);
    headerLimits = new HeaderLimits(headerBytes);
    var log = system.classicSystem().log();
    var demultiplexer =
        Http2Blueprint.serverDemux(
            settings.http2Settings(),
            CollectionConverters.asScala(List.<Setting>of()).toList(),
            /* upgraded= */ false);
    messageLayer =
        Http2Blueprint.httpLayer(
                settings, log, Http.apply(system.classicSystem()).dateHeaderRendering())
            .<FrameEvent, FrameEvent, ServerTerminator, ServerTerminator>atopMat(
                demultiplexer, (_, terminator) -> terminator)
            .addAttributes(QUIET)
            .asJava();
    var parser = settings.parserSettings();
    // Pekko's limit would close the connection, where HeaderLimits resets only the call.
    int maxHeaderListBytes = Integer.MAX_VALUE;
    frameLayer =
        Http2Blueprint.hpackCoding(HttpHeaderParser.apply(parser, log), parser, maxHeaderListBytes)
            .atop(Http2Blueprint.framing(log))
            .addAttributes(QUIET)
            .asJava();
  }

  /** Binds the port: with TLS and ALPN if {@code tls} is present, else with prior knowledge. */
  public CompletionStage<ServerBinding> bind(
      String host, int port, Optional<Supplier<SSLEngine>> tls) {
    // The stages are created on the first bytes, which keeps accepting connections cheap.
    return new ClientListener(system, settings, tls.map(engines -> () -> offerHttp2(engines.get())))
        .bind(
            host,
            port,
            socket ->
                Flow.lazyFlow(() -> createProtocol(socket))
                    .mapMaterializedValue(Http2Transport::deferTermination),
            shutdown::give);
  }

  /** Returns a terminator that does not wait for a connection that has sent nothing. */
  private static ServerTerminator deferTermination(CompletionStage<ServerTerminator> started) {
    return (timeout, executor) -> {
      var ended =
          started.thenCompose(
              terminator -> FutureConverters.asJava(terminator.terminate(timeout, executor)));
      return started.toCompletableFuture().isDone()
          ? FutureConverters.asScala(ended)
          : Future.successful(Http.HttpConnectionTerminated$.MODULE$);
    };
  }

  private Flow<SslTlsInbound, SslTlsOutbound, ServerTerminator> createProtocol(
      OpenConnection socket) {
    var frameLimits = new FrameLimits();
    var connection =
        new Connection(
            frameLimits,
            headerLimits,
            shutdown,
            ages,
            settings.http2Settings().maxConcurrentStreams(),
            request -> socket.keepFor(dispatch(request)));
    // The connection bounds the calls. Backpressure would only fill an unbounded queue in Pekko.
    var calls =
        Flow.<org.apache.pekko.http.scaladsl.model.HttpRequest>create()
            .mapAsyncUnordered(Integer.MAX_VALUE, connection::submit)
            .map(result ->
                (org.apache.pekko.http.scaladsl.model.HttpResponse) connection.finish(result));
    var byteLayer =
        BidiFlow.fromFlows(
            Flow.<ByteString>create().<SslTlsOutbound>map(SendBytes::new),
            Flow.<SslTlsInbound>create()
                .collectType(SessionBytes.class)
                .map(input -> frameLimits.check(input.bytes())));
    return calls.joinMat(
        messageLayer.atop(BidiFlow.fromGraph(connection.relay())).atop(frameLayer).atop(byteLayer),
        Keep.right());
  }

  /** Runs the handler outside the connection's actor, so that calls are decoded in parallel. */
  private CompletionStage<HttpResponse> dispatch(HttpRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(handler, system.executionContext());
  }

  private static SSLEngine offerHttp2(SSLEngine engine) {
    engine.setUseClientMode(false);
    engine.setHandshakeApplicationProtocolSelector(
        (_, offered) -> offered.contains("h2") ? "h2" : "");
    return engine;
  }

  /** Pekko's header limits close the connection, so they are set above {@link HeaderLimits}. */
  private static ServerSettings createSettings(ActorSystem<?> system) {
    var defaults =
        org.apache.pekko.http.javadsl.settings.ServerSettings.create(system.classicSystem());
    return (ServerSettings)
        defaults
            .withMaxConnections(MAX_CONNECTIONS)
            .withBacklog(MAX_CONNECTIONS) // a full accept queue delays a client by a second
            .withSocketOptions(List.of(new TcpKeepAlive()))
            .withRemoteAddressAttribute(true)
            // Only announced, so that a client can fail an oversized call itself.
            .withHttp2Settings(
                defaults.getHttp2Settings().withMaxHeaderListSize(HeaderLimits.MAX_BYTES))
            .withParserSettings(
                defaults
                    .getParserSettings()
                    .withMaxHeaderCount(HeaderLimits.MAX_BYTES / HeaderLimits.FIELD_OVERHEAD_BYTES)
                    .withMaxHeaderNameLength(2 * HeaderLimits.MAX_BYTES)
                    .withMaxHeaderValueLength(2 * HeaderLimits.MAX_BYTES)
                    .withModeledHeaderParsing(false)
                    .withIllegalHeaderWarnings(false));
  }
}
