package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.LastReplicaRule;
import io.sampo.cluster.control.catalog.ReshardingReplicaStateRules;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.VolumeRules;
import io.sampo.cluster.control.membership.AdmissionRules;
import io.sampo.cluster.control.membership.JoinDecision;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.membership.StoredReplica;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.data.custody.CopySimulation.Guard;
import io.sampo.cluster.data.custody.SimulatedPeer.Status;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peers of a {@link CopySimulation}, and their metadata. The coordinator's rules are real. Raft
 * is a tree of commits, in which the first majority to meet continues its latest one.
 */
final class SimulatedCluster {
  static final Lineage LINEAGE = Lineage.of(new UUID(1, 1));

  final Random random;
  final List<SimulatedPeer> peers = new ArrayList<>();
  final CopyInvariants invariants;
  final Map<String, Integer> counts;
  long nowSeconds;
  Commit head = Commit.NONE;

  private final Set<Guard> without;
  private final boolean traces;
  private boolean hasLeader;
  private long serial;

  /** An entry of the Raft log. A later one has a higher serial number, also in another history. */
  record Commit(
      long serial, @Nullable Commit parent, CatalogCommand command, CatalogState catalog) {
    static final Commit NONE = new Commit(0, null, Arrivals.barrier(), CatalogState.EMPTY);

    /** Returns the commits after another one, oldest first, or empty if that is no ancestor. */
    Optional<List<Commit>> since(Commit earlier) {
      var later = new ArrayList<Commit>();
      var commit = this;
      for (; commit.serial > earlier.serial; commit = Objects.requireNonNull(commit.parent)) {
        later.add(commit);
      }
      return commit.serial == earlier.serial ? Optional.of(later.reversed()) : Optional.empty();
    }
  }

  SimulatedCluster(long seed, Set<Guard> without, boolean traces, Map<String, Integer> counts) {
    this.without = without;
    this.traces = traces;
    this.counts = counts;
    random = new Random(new SplittableRandom(seed).nextLong());
    invariants = new CopyInvariants(this);
    for (int size = 3 + random.nextInt(3); peers.size() < size; ) {
      peers.add(new SimulatedPeer(this, new PeerId(peers.size() + 1)));
    }
  }

  boolean has(Guard guard) {
    return !without.contains(guard);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  void trace(String format, Object... arguments) {
    if (traces) {
      System.out.printf(
          "%5d s #%-3d %s%n", nowSeconds, catalog().index(), format.formatted(arguments));
    }
  }

  void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  <T> Optional<T> any(Collection<T> choices) {
    return choices.stream().skip(random.nextInt(Math.max(1, choices.size()))).findFirst();
  }

  <T> List<T> shuffled(Collection<T> items) {
    var list = new ArrayList<>(items);
    Collections.shuffle(list, random);
    return list;
  }

  CatalogState catalog() {
    return head.catalog();
  }

  boolean hasLeader() {
    return hasLeader;
  }

  SimulatedPeer peer(PeerId id) {
    return peers.get((int) id.value() - 1);
  }

  List<SimulatedPeer> peers(Status status) {
    return peers.stream().filter(peer -> peer.status == status).toList();
  }

  /** Returns a peer's replica if it responds. */
  Optional<SimulatedCopy> open(PeerId peer, ReplicaId id) {
    return peer(peer).status == Status.UP ? peer(peer).open(id) : Optional.empty();
  }

  /** Returns the in-sync replicas of a shard that respond. */
  List<SimulatedCopy> inSync(ReplicaId id) {
    return catalog().collection(id.collection()).stream()
        .flatMap(entry -> entry.holders(id.shard(), ReplicaState::isActive))
        .flatMap(peer -> open(peer, id).stream())
        .toList();
  }

  /** Notices the loss of the majority, or elects a leader if a new one has met. */
  void elect() {
    hasLeader &= 2 * peers(Status.UP).size() > peers.size();
    var met = Stream.concat(peers(Status.UP).stream(), peers(Status.STARTING).stream()).toList();
    if (!hasLeader && 2 * met.size() > peers.size()) {
      var latest =
          met.stream().map(peer -> peer.commit).max(Comparator.comparingLong(Commit::serial));
      head =
          new Commit(
              ++serial, latest.orElseThrow(), Arrivals.barrier(), latest.orElseThrow().catalog());
      hasLeader = true;
      trace("a leader is elected");
      met.forEach(SimulatedPeer::connect);
    }
  }

  /** Decides a command as the coordinator does, and returns true if it has changed the catalog. */
  boolean commit(CatalogCommand command) {
    if (!hasLeader) {
      return false;
    }
    var state = catalog();
    var decision =
        LastReplicaRule.guard(
            state,
            command,
            CatalogStateMachine.decide(state, command, Long.MAX_VALUE),
            peer -> peer(peer).status == Status.UP);
    if (decision.rejection().isPresent() || decision.events().isEmpty()) {
      return false;
    }
    for (var event :
        ReshardingReplicaStateRules.align(state, VolumeRules.record(state, decision)).events()) {
      state = CatalogStateMachine.evolve(state, event);
    }
    head = new Commit(++serial, head, command, state);
    trace("%s", command);
    peers(Status.UP).forEach(peer -> peer.follow(head));
    return true;
  }

  /** Asks the leader to admit a forked peer, and commits what that requires. */
  Optional<JoinDecision.Admit> admit(PeerId id, List<StoredReplica> replicas) {
    var token = new UUID(2, ++serial);
    var request =
        new JoinRequest(
            id.value(),
            "http://peer-" + id,
            "1",
            null,
            token,
            Integer.MAX_VALUE,
            LINEAGE.cluster(),
            replicas,
            true);
    var view =
        new AdmissionRules.LeaderView(
            LINEAGE.cluster(),
            peer -> peer(peer).status == Status.UP,
            _ -> Optional.empty(),
            _ -> true);
    var state =
        new ClusterState(
            catalog(),
            PeerRegistry.NONE,
            ClusterState.EMPTY.formation(),
            ClusterState.EMPTY.journal());
    var decision = AdmissionRules.decide(request, state, view);
    trace("peer %s has forked: %s", id, decision);
    count("forked peers");
    if (decision instanceof JoinDecision.Admit admit) {
      admit.commands().forEach(this::commit);
      return Optional.of(admit);
    }
    return Optional.empty();
  }

  /** Applies an operation to a shard's replicas, once those that would miss it are Dead. */
  boolean write(ReplicaId id, Consumer<BitSet> operation) {
    if (!hasLeader || inSync(id).isEmpty()) {
      return false;
    }
    for (var peer : catalog().require(id).holders(id.shard(), ReplicaState::getsWrites).toList()) {
      if (open(peer, id).isEmpty()) {
        markDead(peer, id);
      }
    }
    var receivers = catalog().require(id).holders(id.shard(), ReplicaState::getsWrites).toList();
    var stamp = stamp(receivers.getFirst());
    receivers.forEach(peer -> apply(open(peer, id).orElseThrow(), stamp, operation));
    return true;
  }

  void markDead(PeerId peer, ReplicaId id) {
    catalog()
        .stateAt(peer, id)
        .ifPresent(state ->
            commit(
                new CatalogCommand.SetReplicaStates(
                    id.collection(), List.of(id.shard()), peer, state, ReplicaState.DEAD)));
  }

  Stamp stamp(PeerId writer) {
    return new Stamp(writer, 1, ++serial, 0);
  }

  void apply(SimulatedCopy copy, Stamp stamp, Consumer<BitSet> operation) {
    operation.accept(copy.points);
    copy.operations = copy.operations.with(stamp);
    copy.writtenSeconds = nowSeconds;
  }

  /** Gives a replica the writes of another, except the points that other shards own by now. */
  void merge(SimulatedCopy from, SimulatedCopy into) {
    var entry = catalog().require(into.id());
    invariants.checkBelongs(from, entry, into.id().shard());
    if (!into.operations.covers(from.operations)) {
      from.points.stream()
          .filter(point -> entry.resharding() != null || owns(entry, into.id().shard(), point))
          .forEach(into.points::set);
      into.operations = into.operations.with(from.operations);
    }
  }

  static List<ShardId> ringOf(CollectionEntry entry, ShardId shard) {
    return ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null));
  }

  static boolean owns(CollectionEntry entry, ShardId shard, int point) {
    return owner(ringOf(entry, shard), point).equals(shard);
  }

  /** Hashes consistently: a point moves only to an added shard, or from a removed one. */
  static ShardId owner(List<ShardId> ring, int point) {
    var draws = new SplittableRandom(point);
    int owner = 0;
    for (int size = 2; size <= ring.size(); size++) {
      owner = draws.nextInt(size) == 0 ? size - 1 : owner;
    }
    return ring.get(owner);
  }
}
