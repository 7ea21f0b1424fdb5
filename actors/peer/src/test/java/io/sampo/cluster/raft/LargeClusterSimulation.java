package io.sampo.cluster.raft;

import io.microraft.RaftEndpoint;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.model.PeerId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * Simulates the control plane of a cluster in three zones, in virtual time and with default
 * timeouts. Each peer runs the real Raft group, heartbeat exchange, failure detector and membership
 * planner. The catalog is a {@link SimCatalog}.
 */
final class LargeClusterSimulation implements AutoCloseable {
  private static final Duration FAILURE_TIMEOUT = Duration.ofMillis(1500);
  private static final long PERIOD_NANOS = HeartbeatExchange.PERIOD.toNanos();
  private static final long EPOCH_MILLIS = 1_800_000_000_000L;
  private static final int VOTERS = 5;

  private static final UUID CLUSTER = new UUID(13, 14);

  private final EventScheduler scheduler = new EventScheduler();
  private final AppliedHistory history = new AppliedHistory();
  private final SwallowedErrors errors = new SwallowedErrors(history::violated);
  private final Map<MemberId, Peer> peers = new LinkedHashMap<>();
  private final SplittableRandom random;
  private final SimNetwork raftNetwork;
  private final SimNetwork heartbeatNetwork;
  private final SimCatalog catalog;
  private int proposals;
  private long peakBytes;

  /** Messages and payload bytes that a running peer sends per second. */
  record Traffic(long mean, long median, long max, long meanBytes, long maxBytes) {}

  /** One peer. Its disk survives a crash. */
  final class Peer implements HeartbeatExchange.Peers {
    final SimMember member;
    private final List<MemberId> others;
    private PeerLivenessTracker liveness;
    private HeartbeatExchange exchange;
    private MembershipChangePlanner planner;
    private long messages;
    private long bytes;
    private long uid;

    /** The peers whose present process this one has heard, by id. */
    private final BitSet heard = new BitSet();

    /** The bytes of the last four heartbeat intervals, which make a second. */
    private final long[] recentBytes = new long[4];

    private final long clockSkewMillis = random.nextLong(-10, 11);

    private Peer(MemberId id, List<MemberId> all, Start start) {
      others = all.stream().filter(other -> !other.equals(id)).toList();
      member =
          new SimMember(
              id.equals(all.getFirst())
                  ? new RaftStartMode.Bootstrap(id, CLUSTER)
                  : new RaftStartMode.Joiner(id, CLUSTER, all.getFirst()),
              new RaftSettings(FAILURE_TIMEOUT, 128),
              MicroRaftWorkaroundFlag.ALL,
              random.nextLong(),
              scheduler,
              raftNetwork,
              history,
              new Trace(scheduler::nowNanos, null));
      if (start == Start.FORMED) {
        storeMembers(all);
      }
      start(start != Start.ALL_VOTE);
      scheduler.after(random.nextLong(PERIOD_NANOS), this::tick);
    }

    private void storeMembers(List<MemberId> all) {
      var members = all.stream().<RaftEndpoint>map(MicroRaftMemberId::new).toList();
      var view = RaftStoreCodec.view(members, members.subList(0, VOTERS));
      try (var store = member.disk().open()) {
        store.write(
            new KeyValueBatch()
                .put(RaftStoreKeys.IDENTITY, RaftStoreCodec.identity(member.id(), CLUSTER))
                .put(RaftStoreKeys.VOTING, RaftStoreCodec.voting(all.indexOf(member.id()) < VOTERS))
                .put(RaftStoreKeys.FIRST_MEMBERS, RaftStoreCodec.view(view)),
            true);
      }
    }

    /** Starts the process. Without a limit on voters, it promotes all peers, as 0.1.0 did. */
    void start(boolean limitsVoters) {
      uid = random.nextLong();
      heard.clear();
      peers.values().forEach(other -> other.heard.clear((int) self().value()));
      liveness = new PeerLivenessTracker(FAILURE_TIMEOUT);
      exchange = new HeartbeatExchange(liveness, this);
      planner =
          new MembershipChangePlanner(
              limitsVoters ? VOTERS : Integer.MAX_VALUE, FAILURE_TIMEOUT, scheduler::nowNanos);

      member.start();
    }

    String zone() {
      return SimCatalog.zone(self());
    }

    RaftMemberStatus view() {
      return member.group().view();
    }

    boolean hears(Peer other) {
      return other == this
          || liveness.heartbeat(other.member.id(), scheduler.nowNanos()).isPresent();
    }

    @Override
    public PeerId self() {
      return member.id().peer();
    }

    @Override
    public List<MemberId> others() {
      return others;
    }

    @Override
    public Optional<Integer> protocolOf(MemberId other) {
      return Optional.of(PeerProtocolVersions.CURRENT);
    }

    @Override
    public void send(MemberId to, byte[] message) {
      heartbeatNetwork.send(scheduler.nowNanos(), member.id(), to, message);
    }

    private void tick() {
      scheduler.after(PERIOD_NANOS, this::tick);
      if (!member.runs()) {
        return;
      }
      var view = view();
      liveness.tick(scheduler.nowNanos());
      exchange.beat(
          heartbeat(), view, view.leader().filter(_ -> view.votes()), scheduler.nowNanos());
      changeMembers();
    }

    private Heartbeat heartbeat() {
      var view = view();
      var address = "pekko://sampo-control@sampo-%s.sampo-headless:6336".formatted(self());
      return new Heartbeat(
          member.id(),
          clockMillis(),
          random.nextLong(300),
          view.leader().isPresent(),
          view.applied(),
          Optional.of(new Heartbeat.Control(address, uid, view.votes() ? 1 : 0, view.votes())),
          PeerHealth.Report.NORMAL);
    }

    private long clockMillis() {
      return EPOCH_MILLIS + millis() + clockSkewMillis;
    }

    private void changeMembers() {
      planner
          .next(view(), catalog.state().peers(), catalog.state().catalog())
          .ifPresent(change -> member.group().change(change).thenRun(this::changeMembers));
    }

    private void receiveHeartbeat(byte[] message) {
      if (member.runs()) {
        exchange.receive(message, scheduler.nowNanos(), clockMillis());
      }
    }
  }

  /** How the cluster comes to be. */
  enum Start {
    /** The peers join one by one. */
    JOINING,
    /** The peers join, and all become voters. */
    ALL_VOTE,
    /** All are members already and have heard a voter, which saves most of the work. */
    FORMED
  }

  LargeClusterSimulation(long seed, int size, int shards, Start start) {
    random = new SplittableRandom(seed);
    raftNetwork = network((to, message) -> to.member.receive(message));
    heartbeatNetwork = network(Peer::receiveHeartbeat);
    var ids = LongStream.rangeClosed(1, size).mapToObj(MemberId::new).toList();
    catalog =
        new SimCatalog(
            ids,
            shards,
            id -> leader().orElseThrow().hears(peer(MemberId.of(id, 0))),
            scheduler::nowNanos);
    ids.forEach(id -> peers.put(id, new Peer(id, ids, start)));
    if (start == Start.FORMED) {
      scheduler.run(1, () -> false);
      var heartbeat = peer(ids.getFirst()).heartbeat().toBytes();
      ids.stream().skip(1).forEach(id -> peer(id).receiveHeartbeat(heartbeat));
    }
  }

  private SimNetwork network(BiConsumer<Peer, byte[]> receiver) {
    return new SimNetwork(
        scheduler,
        random.split(),
        (from, to, message) -> {
          peer(from).messages++;
          peer(from).bytes += message.length;
          peer(from).recentBytes[0] += message.length;
          receiver.accept(peer(to), message);
        });
  }

  private Peer peer(MemberId id) {
    return Objects.requireNonNull(peers.get(id));
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nowNanos());
  }

  SimCatalog catalog() {
    return catalog;
  }

  List<Peer> running() {
    return peers.values().stream().filter(peer -> peer.member.runs()).toList();
  }

  Optional<Peer> leader() {
    return peers.values().stream()
        .filter(peer -> peer.member.runs() && peer.view().leads())
        .findFirst();
  }

  /** Returns the voters as the leader knows them, or none without a leader. */
  List<Peer> voters() {
    return leader().stream()
        .flatMap(leader -> leader.view().voters().stream())
        .sorted()
        .map(this::peer)
        .toList();
  }

  /** Returns true if every running peer hears exactly the running peers. */
  boolean agreesOnLiveness() {
    return running().stream()
        .allMatch(one ->
            peers.values().stream().allMatch(other -> one.hears(other) == other.member.runs()));
  }

  /** Returns true if every running peer has applied the leader's whole log. */
  boolean agreesOnLog() {
    return leader()
        .filter(leader ->
            running().stream().allMatch(peer -> peer.view().applied() == leader.view().last()))
        .isPresent();
  }

  /** Runs a balancing round, whose commands take effect once Raft has committed an entry. */
  void balance() {
    leader()
        .ifPresent(leader -> {
          var commands = catalog.nextCommands();
          var entry = "round " + proposals++;
          leader
              .member
              .group()
              .propose(entry.getBytes(StandardCharsets.UTF_8))
              .thenAccept(applied -> {
                history.acknowledged(applied.index(), entry);
                scheduler.after(0, () -> catalog.execute(commands));
              });
        });
  }

  /** Advances until the condition holds, and returns the virtual time that took. */
  Duration await(String what, Duration limit, BooleanSupplier condition) {
    long startNanos = scheduler.nowNanos();
    while (!condition.getAsBoolean()) {
      if (scheduler.nowNanos() - startNanos >= limit.toNanos()) {
        throw new AssertionError("no %s after %s".formatted(what, limit));
      }
      step();
    }
    return Duration.ofNanos(scheduler.nowNanos() - startNanos);
  }

  /** Advances by one heartbeat interval. No peer may lose sight of one that keeps running. */
  private void step() {
    var running = running();
    scheduler.run(PERIOD_NANOS, () -> false);
    for (var one : running) {
      for (var other : running) {
        int bit = (int) other.self().value();
        if (one.hears(other)) {
          one.heard.set(bit);
        } else if (one.heard.get(bit)) {
          history.violated("NoFalseSuspicion: peer %s at %d ms".formatted(one.self(), millis()));
        }
      }
      peakBytes = Math.max(peakBytes, LongStream.of(one.recentBytes).sum());
      System.arraycopy(one.recentBytes, 0, one.recentBytes, 1, one.recentBytes.length - 1);
      one.recentBytes[0] = 0;
    }
    if (history.violation() != null) {
      throw new AssertionError(history.violation());
    }
  }

  /** Returns the most bytes that any peer has sent within a second since the last call. */
  long takePeakBytes() {
    long peak = peakBytes;
    peakBytes = 0;
    return peak;
  }

  /** Lets the cluster idle, and returns its traffic meanwhile. */
  Traffic idle(int seconds) {
    for (var peer : running()) {
      peer.messages = 0;
      peer.bytes = 0;
    }
    for (long left = TimeUnit.SECONDS.toNanos(seconds); left > 0; left -= PERIOD_NANOS) {
      step();
    }
    var messages = running().stream().mapToLong(peer -> peer.messages).sorted().toArray();
    var bytes = running().stream().mapToLong(peer -> peer.bytes / seconds).summaryStatistics();
    return new Traffic(
        Math.ceilDiv(LongStream.of(messages).sum(), messages.length * seconds),
        messages[messages.length / 2] / seconds,
        messages[messages.length - 1] / seconds,
        (long) bytes.getAverage(),
        bytes.getMax());
  }

  @Override
  public void close() {
    errors.close();
  }
}
