package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.wire.ServiceRegistry.Responses;
import io.sampo.runtime.Futures;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The RPC layer between peers: sends one-way messages and requests, and routes incoming ones to
 * services. Thread-safe and non-blocking. A message may be lost, and a request may time out. Large
 * messages are split into frames so that they do not delay others for long.
 */
public final class PeerNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

  /** The size limit of a message; large enough for any client request in the peer encoding. */
  public static final int MAX_MESSAGE_BYTES = 64 << 20;

  /** The size limit of a connection's send queue: the largest message plus other traffic. */
  private static final long MAX_PENDING_BYTES = MAX_MESSAGE_BYTES + (16L << 20);

  /** Responses up to this size are processed on the event loop. */
  private static final int MAX_INLINE_BYTES = 64 << 10;

  private final Duration silenceLimit;
  private final LongSupplier nanoTime;
  private final Inbound inbound = new Inbound();
  private final PeerAuthenticationPolicy auth;
  private final PeerSocketManager sockets;
  private final PeerAddress self;
  private final ServiceRegistry services = new ServiceRegistry();
  private final FailureDetector failureDetector;
  private final Map<Destination, OutboundPeerConnection> links = new ConcurrentHashMap<>();
  private final Map<String, PeerAddress> addresses = new ConcurrentHashMap<>();
  private final Map<PeerAddress, Integer> protocols = new ConcurrentHashMap<>();
  private final Map<Long, CompletableFuture<ByteBuffer>> waiting = new ConcurrentHashMap<>();
  private final Map<Long, ByteBuffer> places = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  private record Destination(PeerAddress address, PeerRpcService.Lane lane) {}

  private PeerNetwork(NetworkSettings settings, Duration silenceLimit, LongSupplier nanoTime) {
    this.silenceLimit = silenceLimit;
    this.failureDetector =
        new FailureDetector(nanoTime, Thread::startVirtualThread, this::ping, this::awaitReads);
    this.auth = settings.auth();
    this.sockets =
        new PeerSocketManager(
            settings,
            channel -> ConnectionHandler.incoming(inbound, auth, channel, MAX_PENDING_BYTES),
            number -> Optional.ofNullable(places.remove(number)));
    var self = settings.self();
    this.self = self.port() == 0 ? new PeerAddress(self.host(), sockets.port()) : self;
    this.nanoTime = nanoTime;
    protocols.put(this.self, PeerProtocolVersions.CURRENT);
  }

  /**
   * Binds the peer port and starts receiving. Services are registered afterwards.
   *
   * @param silenceLimit the silence after which the cluster considers a peer down
   * @param nanoTime a monotonic clock
   * @throws PeerBindException if the port cannot be bound
   */
  public static PeerNetwork start(
      NetworkSettings settings, Duration silenceLimit, LongSupplier nanoTime) {
    return new PeerNetwork(settings, silenceLimit, nanoTime);
  }

  /** Returns this peer's advertised address. */
  public PeerAddress address() {
    return self;
  }

  /** Returns the cached result of {@link PeerAddress#of} for a peer's URI. */
  public PeerAddress at(String uri) {
    var known = addresses.get(uri);
    return known != null ? known : addresses.computeIfAbsent(uri, PeerAddress::of);
  }

  /**
   * Returns a peer's {@link PeerProtocolVersions} version. If the peer has not connected yet,
   * returns the oldest supported version.
   */
  public int protocolOf(PeerAddress peer) {
    return announcedProtocol(peer).orElse(PeerProtocolVersions.MIN_SUPPORTED);
  }

  /** Returns the version that a peer announced when it last connected to this process. */
  public Optional<Integer> announcedProtocol(PeerAddress peer) {
    return Optional.ofNullable(protocols.get(peer));
  }

  /**
   * Registers the receiver of a service's one-way messages. It runs serially per connection and
   * must not block.
   */
  public void onMessage(PeerRpcService service, Consumer<byte[]> receiver) {
    onMessage(service, (_, body) -> receiver.accept(body));
  }

  /** Registers a receiver of one-way messages that also gets the sender's address. */
  public void onMessage(PeerRpcService service, BiConsumer<PeerAddress, byte[]> receiver) {
    services.serve(
        service,
        (from, body) -> {
          receiver.accept(from, body);
          return Responses.once(CompletableFuture.completedFuture(new byte[0]));
        });
  }

  /** Registers the handler of a service's requests. It must not block. */
  public void onRequest(
      PeerRpcService service, Function<byte[], CompletionStage<byte[]>> response) {
    services.serve(service, (_, body) -> Responses.once(response.apply(body)));
  }

  /** Registers a handler whose responses are slices of mapped files, sent without a copy. */
  public void onFileRequest(
      PeerRpcService service, Function<byte[], CompletionStage<ByteBuffer>> response) {
    services.serve(service, (_, body) -> new Responses(response.apply(body), Optional.empty()));
  }

  /**
   * Registers a handler that responds twice to each request, for example when a write is logged and
   * when it is applied. The handler must not block.
   */
  public void onTwoPhaseRequest(
      PeerRpcService service, Function<byte[], InterimAndFinalResponse> responses) {
    services.serve(service, (_, body) -> Responses.twice(responses.apply(body)));
  }

  /**
   * Adapts to the way in which heartbeats travel; call it once per heartbeat. If they are relayed,
   * most peers are silent unless pinged, and unused connections are closed, because their
   * keep-alive traffic would grow with the cluster.
   */
  public void onHeartbeat(boolean relayed) {
    failureDetector.usePings(relayed);
    if (relayed) {
      links.values().forEach(OutboundPeerConnection::disconnectIfIdle);
    }
  }

  private void ping(PeerAddress to) {
    link(to, PeerRpcService.Lane.SMALL).send(List.of(Frame.probe()), List.of());
  }

  private CompletionStage<Void> awaitReads() {
    return sockets.awaitReads();
  }

  /** Sends a one-way message, which may be lost. */
  public void tell(PeerAddress to, PeerRpcService service, byte[] body) {
    if (to.equals(self)) {
      Thread.startVirtualThread(() -> services.respond(Optional.of(service), self, body));
      return;
    }
    link(to, service.lane())
        .send(
            Frame.parts(
                Frame.Kind.MESSAGE,
                service.code(),
                service.lane(),
                nextNumber(),
                ByteBuffer.wrap(body)),
            List.of());
  }

  /**
   * Sends a request. Fails with a {@code TimeoutException}, or with a {@link PeerRequestException}
   * if the peer or the connection fails. For services that the failure detector watches, it fails
   * early if the peer refuses connections or exceeds the cluster's silence limit. A shorter stall
   * is no failure, because the caller may mark a replica Dead for it.
   */
  public CompletionStage<byte[]> ask(
      PeerAddress to, PeerRpcService service, byte[] body, Duration limit) {
    return ask(to, service, body, limit, silenceLimit);
  }

  /** Sends a request that stays pending until its peer has been silent for {@code maxSilence}. */
  public CompletionStage<byte[]> ask(
      PeerAddress to, PeerRpcService service, byte[] body, Duration limit, Duration maxSilence) {
    return to.equals(self)
        ? own(service, body, limit).first()
        : askRemotely(to, service, body, limit, maxSilence);
  }

  private CompletionStage<byte[]> askRemotely(
      PeerAddress to, PeerRpcService service, byte[] body, Duration limit, Duration maxSilence) {
    long number = nextNumber();
    var response = expect(number, to, service, limit, maxSilence).thenApply(Frame::array);
    send(to, service, body, number, List.of(number));
    return response;
  }

  /**
   * Sends a request that its caller retries, and fails it as soon as the peer is suspected. While
   * the peer is suspected, it fails without being sent, so that a starved peer does not find a copy
   * from every attempt when it resumes. It uses a connection even if the peer is this one.
   */
  public CompletionStage<byte[]> askUnlessSuspected(
      PeerAddress to, PeerRpcService service, byte[] body, Duration limit) {
    return failureDetector.checkSuspected(to)
        ? CompletableFuture.failedFuture(PeerRequestException.silent(to, false))
        : askRemotely(to, service, body, limit, FailureDetector.SILENCE);
  }

  /**
   * Sends a request to another peer and receives the response into the buffer {@code place} if it
   * fits. The buffer may still be written to after a failure.
   */
  public CompletionStage<ByteBuffer> askInto(
      ByteBuffer place, PeerAddress to, PeerRpcService service, byte[] body, Duration limit) {
    long number = nextNumber();
    places.put(number, place);
    var response = expect(number, to, service, limit, silenceLimit);
    send(to, service, body, number, List.of(number));
    return response.whenComplete((_, _) -> places.remove(number));
  }

  /**
   * Sends a request that has two responses, such as "logged" and then "applied".
   *
   * @param both whether to wait for the second response; if false, that stage never completes
   */
  public InterimAndFinalResponse askTwoPhase(
      PeerAddress to, PeerRpcService service, byte[] body, boolean both, Duration limit) {
    if (to.equals(self)) {
      return own(service, body, limit);
    }
    long number = numbers.addAndGet(2) - 1;
    var first = wait(number, to, service, limit);
    if (!both) {
      send(to, service, body, number, List.of(number));
      return new InterimAndFinalResponse(first, new CompletableFuture<>());
    }
    var last = wait(number + 1, to, service, limit);
    send(to, service, body, number, List.of(number, number + 1));
    return new InterimAndFinalResponse(first, last);
  }

  /**
   * Handles a request that this peer addressed to itself, by calling the local handler directly.
   */
  private InterimAndFinalResponse own(PeerRpcService service, byte[] body, Duration limit) {
    var first = new CompletableFuture<byte[]>();
    var last = new CompletableFuture<byte[]>();
    CoarseTimeoutScheduler.limit(first, limit);
    CoarseTimeoutScheduler.limit(last, limit);
    Thread.startVirtualThread(() ->
        services
            .respond(Optional.of(service), self, body)
            .ifPresent(responses -> {
              pass(responses.first(), first);
              responses.last().ifPresent(stage -> pass(stage, last));
            }));
    return new InterimAndFinalResponse(first, last);
  }

  private static void pass(CompletionStage<ByteBuffer> from, CompletableFuture<byte[]> to) {
    from.whenComplete((response, failure) -> {
      if (failure == null) {
        to.complete(Frame.array(response));
      } else {
        to.completeExceptionally(new PeerRequestException(reason(failure)));
      }
    });
  }

  private void send(
      PeerAddress to, PeerRpcService service, byte[] body, long number, List<Long> responses) {
    link(to, service.lane())
        .send(
            Frame.parts(
                Frame.Kind.QUESTION, service.code(), service.lane(), number, ByteBuffer.wrap(body)),
            responses);
  }

  private CompletableFuture<byte[]> wait(
      long number, PeerAddress to, PeerRpcService service, Duration limit) {
    return expect(number, to, service, limit, silenceLimit).thenApply(Frame::array);
  }

  private CompletableFuture<ByteBuffer> expect(
      long number, PeerAddress to, PeerRpcService service, Duration limit, Duration maxSilence) {
    var response = new CompletableFuture<ByteBuffer>();
    waiting.put(number, response);
    if (service.isWatched()) {
      failureDetector.watch(to, response, maxSilence);
    }
    CoarseTimeoutScheduler.limit(response, limit);
    return response.whenComplete((_, _) -> {
      waiting.remove(number);
      link(to, service.lane()).forget(number);
    });
  }

  private void lost(long number, PeerRequestException error) {
    var waiter = waiting.get(number);
    if (waiter != null) {
      waiter.completeExceptionally(error);
    }
  }

  private static String reason(Throwable failure) {
    return String.valueOf(Futures.cause(failure).getMessage());
  }

  private long nextNumber() {
    return numbers.incrementAndGet();
  }

  private OutboundPeerConnection link(PeerAddress to, PeerRpcService.Lane lane) {
    return links.computeIfAbsent(
        new Destination(to, lane),
        _ ->
            new OutboundPeerConnection(
                to,
                new OutboundPeerConnection.Dependencies(
                    sockets,
                    MAX_PENDING_BYTES,
                    channel ->
                        ConnectionHandler.outgoing(
                            inbound, auth, channel, self, to, MAX_PENDING_BYTES),
                    Thread::startVirtualThread,
                    nanoTime),
                this::lost));
  }

  /** Dispatches incoming messages to services and responses to callers, on the event loops. */
  private final class Inbound implements ConnectionHandler.Listener {
    @Override
    public void recordActivity(PeerAddress peer) {
      failureDetector.recordActivity(peer);
    }

    @Override
    public void onProtocol(PeerAddress peer, int protocol) {
      var before = protocols.put(peer, protocol);
      if (before == null || before != protocol) {
        LOG.info(
            "Peer {} uses protocol version {}; this peer uses {}",
            peer,
            protocol,
            PeerProtocolVersions.CURRENT);
      }
    }

    @Override
    public void received(Frame frame, ByteBuffer body, PeerAddress sender, ConnectionHandler from) {
      switch (frame.kind()) {
        case MESSAGE ->
            services.respond(PeerRpcService.of(frame.service()), sender, Frame.array(body));
        case QUESTION ->
            services
                .respond(PeerRpcService.of(frame.service()), sender, Frame.array(body))
                .ifPresent(steps -> {
                  replyTo(from, frame, frame.number(), steps.first());
                  steps.last().ifPresent(last -> replyTo(from, frame, frame.number() + 1, last));
                });
        case ANSWER -> responded(frame, body);
        case FAILURE ->
            lost(frame.number(), new PeerRequestException(new String(Frame.array(body), UTF_8)));
        case GREETING, PROBE, ECHO, PROOF -> {}
      }
    }

    /**
     * Completes a pending request with its response. This runs on the event loop if the response is
     * small or was read into the caller's buffer, because a thread handoff would cost more.
     */
    private void responded(Frame frame, ByteBuffer body) {
      var waiter = waiting.get(frame.number());
      if (waiter == null) {
        return;
      }
      if (body.remaining() <= MAX_INLINE_BYTES || body.isDirect()) {
        waiter.complete(body);
      } else {
        waiter.completeAsync(() -> body);
      }
    }

    private void replyTo(
        ConnectionHandler asker, Frame request, long number, CompletionStage<ByteBuffer> stage) {
      stage.whenComplete((response, failure) -> {
        boolean good = failure == null && response.remaining() <= MAX_MESSAGE_BYTES;
        var body =
            good
                ? response
                : UTF_8.encode(failure == null ? "the response is too large" : reason(failure));
        var lane =
            PeerRpcService.of(request.service())
                .map(PeerRpcService::lane)
                .orElse(PeerRpcService.Lane.SMALL);
        asker.send(
            Frame.parts(
                good ? Frame.Kind.ANSWER : Frame.Kind.FAILURE,
                request.service(),
                lane,
                number,
                body));
      });
    }
  }

  /** Closes all connections and the listening socket, and waits for that. */
  @Override
  public void close() {
    links.values().forEach(OutboundPeerConnection::close);
    sockets.close();
  }
}
