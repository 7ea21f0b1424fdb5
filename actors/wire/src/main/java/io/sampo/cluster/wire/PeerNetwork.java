package io.sampo.cluster.wire;

import io.netty.channel.Channel;
import io.sampo.cluster.wire.FailureDetector.Patience;
import io.sampo.cluster.wire.ServiceRegistry.Responses;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The RPC layer between peers: sends one-way messages and requests, and routes incoming ones to
 * services. Thread-safe and non-blocking. A message may be lost, and a request may time out. Large
 * messages are split into frames so that they do not delay others for long.
 *
 * <p>Callers name a member by its Raft member id, and {@link IdentityCheck} ensures that no other
 * process gets the message. A <i>stranger</i> is a caller that has not shown that it is a member.
 * Only the services that are open to strangers can be asked by address.
 */
public final class PeerNetwork implements AutoCloseable {
  /** The size limit of a message; large enough for any client request in the peer encoding. */
  public static final int MAX_MESSAGE_BYTES = 64 << 20;

  /** The size limit of a connection's send queue: the largest message plus other traffic. */
  private static final long MAX_PENDING_BYTES = MAX_MESSAGE_BYTES + (16L << 20);

  private final Duration silenceLimit;
  private final LongSupplier nanoTime;
  private final IdentityCheck identity;
  private final ConnectionHandler.Dependencies handlers;
  private final PeerSocketManager sockets;
  private final PeerAddress self;
  private final ServiceRegistry services = new ServiceRegistry();
  private final FailureDetector failureDetector;
  private final Map<Destination, OutboundPeerConnection> links = new ConcurrentHashMap<>();
  private final AddressConnections byAddress = new AddressConnections(this::newStrangerLink);
  private final PendingRequests pending = new PendingRequests();
  private final Map<Long, ByteBuffer> places = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  private record Destination(long member, PeerRpcService.Lane lane) {}

  private PeerNetwork(NetworkSettings settings, Duration silenceLimit, LongSupplier nanoTime) {
    this.silenceLimit = silenceLimit;
    this.nanoTime = nanoTime;
    this.sockets =
        new PeerSocketManager(
            settings, this::accept, number -> Optional.ofNullable(places.remove(number)));
    this.failureDetector =
        new FailureDetector(
            nanoTime, Thread::startVirtualThread, this::ping, this::addressOf, sockets::awaitReads);
    var self = settings.self();
    this.self = self.port() == 0 ? new PeerAddress(self.host(), sockets.port()) : self;
    this.identity =
        new IdentityCheck(
            Hello.stranger(newRun(), this.self),
            silenceLimit,
            nanoTime,
            failureDetector,
            this::redirect);
    this.handlers =
        new ConnectionHandler.Dependencies(
            new InboundDispatcher(services, pending, identity),
            settings.auth(),
            identity,
            MAX_PENDING_BYTES);
    sockets.startAccepting();
  }

  /** A run's id is a nonce, because copies of a process share everything that could seed it. */
  private static UUID newRun() {
    var random = ByteBuffer.wrap(PeerApiKeys.nonce());
    return new UUID(random.getLong(), random.getLong());
  }

  private ConnectionHandler accept(Channel channel) {
    return new ConnectionHandler(handlers, channel, null);
  }

  /**
   * Binds the peer port and starts receiving, as a stranger. Services are registered afterwards.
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

  /** Returns the random id of this process. */
  public UUID run() {
    return identity.own().run();
  }

  /**
   * Makes this peer a member of a cluster. Until then it neither reaches members nor is reached.
   *
   * @throws IllegalStateException at the second call
   */
  public void identify(UUID cluster, long member) {
    identity.identify(cluster, member);
  }

  /** Returns true if this peer has been identified as that member. */
  public boolean isSelf(long member) {
    return member == identity.self();
  }

  /** Sets the source of registered addresses. Those from Hellos and hints are tried first. */
  public void follow(MemberDirectory directory) {
    identity.follow(directory);
  }

  /** Returns the check of connections to the control port, which follows this peer's identity. */
  public ControlPortGuard controlPortGuard() {
    return new ControlPortGuard(identity);
  }

  /** Hints that a member now listens at an address. It is ignored while the member is alive. */
  public void suggestAddress(long member, PeerAddress address) {
    identity.suggest(member, address);
  }

  /**
   * Returns the run that this peer has accepted for a member, if it has an open connection and was
   * heard within the silence limit.
   */
  public Optional<UUID> liveRunOf(long member) {
    return identity.liveRunOf(member);
  }

  /** Returns the address at which a member was verified, or at which it is tried next. */
  public Optional<PeerAddress> addressOf(long member) {
    return identity.member(member).address();
  }

  /** Returns why a member cannot be reached, if the last attempt was recent and has failed. */
  public Optional<ConnectFailure> failureOf(long member) {
    return identity.member(member).failure(nanoTime.getAsLong());
  }

  /** Returns true if this peer cannot demand its API key, because a member lacks it. */
  public boolean lacksKey(long member) {
    return handlers.auth().waitsFor(member);
  }

  /** Returns true while a member refuses this process, because another may still be this peer. */
  public boolean isContested() {
    return identity.isContested();
  }

  /**
   * Completes with the reason when a member says that another process has this one's identity. This
   * peer is a stranger from then on, and must stop serving. Dependent actions must not block.
   */
  public CompletionStage<String> whenSuperseded() {
    return identity.whenSuperseded();
  }

  /** Returns the version that a member announced when it last connected to this process. */
  public Optional<Integer> announcedProtocol(long member) {
    return isSelf(member)
        ? Optional.of(PeerProtocolVersions.CURRENT)
        : identity.member(member).protocol();
  }

  /**
   * Registers the receiver of a service's one-way messages. It runs serially per connection and
   * must not block.
   */
  public void onMessage(PeerRpcService service, Consumer<byte[]> receiver) {
    services.serve(
        service,
        body -> {
          receiver.accept(body);
          return Responses.once(CompletableFuture.completedFuture(new byte[0]));
        });
  }

  /** Registers the handler of a service's requests. It must not block. */
  public void onRequest(
      PeerRpcService service, Function<byte[], CompletionStage<byte[]>> response) {
    services.serve(service, body -> Responses.once(response.apply(body)));
  }

  /** Registers a handler whose responses are slices of mapped files, sent without a copy. */
  public void onFileRequest(
      PeerRpcService service, Function<byte[], CompletionStage<ByteBuffer>> response) {
    services.serve(service, body -> new Responses(response.apply(body), Optional.empty()));
  }

  /**
   * Registers a handler that responds twice to each request, for example when a write is logged and
   * when it is applied. The handler must not block.
   */
  public void onTwoPhaseRequest(
      PeerRpcService service, Function<byte[], InterimAndFinalResponse> responses) {
    services.serve(service, body -> Responses.twice(responses.apply(body)));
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

  /** Names the members whose disks hang or fail. Watched requests stop waiting for them. */
  public void setStalled(Set<Long> members) {
    failureDetector.setStalled(members);
  }

  private void ping(long to) {
    link(to, PeerRpcService.Lane.SMALL).send(List.of(Frame.probe()), List.of());
  }

  /** Sends a one-way message, which may be lost. */
  public void tell(long to, PeerRpcService service, byte[] body) {
    if (isSelf(to)) {
      Thread.startVirtualThread(() -> services.respond(service, body));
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
  public CompletionStage<byte[]> ask(long to, PeerRpcService service, byte[] body, Duration limit) {
    return ask(to, service, body, limit, silenceLimit);
  }

  /** Sends a request that stays pending until its peer has been silent for {@code maxSilence}. */
  public CompletionStage<byte[]> ask(
      long to, PeerRpcService service, byte[] body, Duration limit, Duration maxSilence) {
    return isSelf(to)
        ? own(service, body, limit).first()
        : askRemotely(to, service, body, limit, new Patience(maxSilence, true));
  }

  /** Sends a request that another peer answers even while its disk hangs. */
  public CompletionStage<byte[]> askFromMemory(
      long to, PeerRpcService service, byte[] body, Duration limit) {
    return askRemotely(to, service, body, limit, new Patience(silenceLimit, false));
  }

  /** Sends a request to the process at an address, without naming or checking a member. */
  public CompletionStage<byte[]> ask(
      PeerAddress at, PeerRpcService service, byte[] body, Duration limit) {
    if (at.equals(self)) {
      return own(service, body, limit).first();
    }
    long number = nextNumber();
    var response = pending.add(number, limit);
    var link = byAddress.acquire(at);
    link.send(question(service, number, body), List.of(number));
    return response
        .whenComplete((_, _) -> {
          pending.remove(number);
          link.forget(number);
          byAddress.release(at, link);
        })
        .thenApply(Frame::array);
  }

  private CompletionStage<byte[]> askRemotely(
      long to, PeerRpcService service, byte[] body, Duration limit, Patience patience) {
    long number = nextNumber();
    var response = expect(number, to, service, limit, patience).thenApply(Frame::array);
    send(to, service, body, number, List.of(number));
    return response;
  }

  /**
   * Sends a request that its caller retries, and fails it as soon as the peer is suspected. While
   * the peer is suspected, it fails without being sent, so that a starved peer does not find a copy
   * from every attempt when it resumes. It uses a connection even if the peer is this one.
   */
  public CompletionStage<byte[]> askUnlessSuspected(
      long to, PeerRpcService service, byte[] body, Duration limit) {
    return failureDetector.checkSuspected(to)
        ? CompletableFuture.failedFuture(PeerRequestException.silent(to, false))
        : askRemotely(to, service, body, limit, new Patience(FailureDetector.SILENCE, false));
  }

  /**
   * Sends a request to another peer and receives the response into the buffer {@code place} if it
   * fits. The buffer may still be written to after a failure.
   */
  public CompletionStage<ByteBuffer> askInto(
      ByteBuffer place, long to, PeerRpcService service, byte[] body, Duration limit) {
    long number = nextNumber();
    places.put(number, place);
    var response = expect(number, to, service, limit, new Patience(silenceLimit, true));
    send(to, service, body, number, List.of(number));
    return response.whenComplete((_, _) -> places.remove(number));
  }

  /**
   * Sends a request that has two responses, such as "logged" and then "applied".
   *
   * @param both whether to wait for the second response; if false, that stage never completes
   */
  public InterimAndFinalResponse askTwoPhase(
      long to, PeerRpcService service, byte[] body, boolean both, Duration limit) {
    if (isSelf(to)) {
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
    Thread.startVirtualThread(() -> {
      var responses = services.respond(service, body);
      pass(responses.first(), first);
      responses.last().ifPresent(stage -> pass(stage, last));
    });
    return new InterimAndFinalResponse(first, last);
  }

  private static void pass(CompletionStage<ByteBuffer> from, CompletableFuture<byte[]> to) {
    from.whenComplete((response, failure) -> {
      if (failure == null) {
        to.complete(Frame.array(response));
      } else {
        to.completeExceptionally(new PeerRequestException(InboundDispatcher.reason(failure)));
      }
    });
  }

  private void send(
      long to, PeerRpcService service, byte[] body, long number, List<Long> responses) {
    link(to, service.lane()).send(question(service, number, body), responses);
  }

  private static List<Frame> question(PeerRpcService service, long number, byte[] body) {
    return Frame.parts(
        Frame.Kind.QUESTION, service.code(), service.lane(), number, ByteBuffer.wrap(body));
  }

  private CompletableFuture<byte[]> wait(
      long number, long to, PeerRpcService service, Duration limit) {
    return expect(number, to, service, limit, new Patience(silenceLimit, true))
        .thenApply(Frame::array);
  }

  private CompletableFuture<ByteBuffer> expect(
      long number, long to, PeerRpcService service, Duration limit, Patience patience) {
    var response = pending.add(number, limit);
    if (service.isWatched()) {
      failureDetector.watch(to, response, patience);
    }
    return response.whenComplete((_, _) -> {
      pending.remove(number);
      link(to, service.lane()).forget(number);
    });
  }

  private long nextNumber() {
    return numbers.incrementAndGet();
  }

  private OutboundPeerConnection link(long to, PeerRpcService.Lane lane) {
    return links.computeIfAbsent(new Destination(to, lane), _ -> newLink(identity.member(to)));
  }

  /** A stranger has a single address, and what is learned about it ends with the connection. */
  private OutboundPeerConnection newStrangerLink(PeerAddress at) {
    return newLink(new KnownMember(Hello.NOBODY, silenceLimit, () -> Optional.of(at), _ -> {}));
  }

  private OutboundPeerConnection newLink(KnownMember member) {
    return new OutboundPeerConnection(member, sockets, handlers, nanoTime);
  }

  /** Points a member's connections at the address at which it is now expected. */
  private void redirect(long member, PeerAddress address) {
    for (var lane : PeerRpcService.Lane.values()) {
      var link = links.get(new Destination(member, lane));
      if (link != null) {
        link.redirect(address);
      }
    }
  }

  /** Closes all connections and the listening socket, and waits for that. */
  @Override
  public void close() {
    links.values().forEach(OutboundPeerConnection::close);
    byAddress.close();
    sockets.close();
  }
}
