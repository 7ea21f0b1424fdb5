package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.membership.JoinDecision.Admit;
import io.sampo.cluster.control.membership.JoinDecision.Refuse;
import io.sampo.cluster.control.membership.JoinDecision.Retry;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the Raft leader whether a peer may join or change its URI. Pure.
 *
 * <p>The sender of a request is the <i>applicant</i>. A <i>mover</i> is a member that has its Raft
 * log and a new URI. A <i>joiner</i> has no log or gives it up, and becomes a new member. It
 * <i>displaces</i> the member with its peer id, and any other at its URI.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A mover displaces no member. Two members share a URI until the other one has moved too.
 *   <li>No member is displaced while its heartbeats arrive.
 *   <li>A joiner is in sync only for the replicas that its request lists.
 *   <li>No admission removes the last in-sync replica of a shard from the catalog.
 *   <li>A removed peer returns only if it asks twice. A single request may be a late one of a
 *       process that has ended, and would register a member that nobody runs.
 *   <li>An applicant that is not admitted has changed nothing.
 *   <li>A joiner on its own volume waits for no other peer, which could be waiting for it.
 * </ul>
 */
public final class AdmissionRules {
  private static final String FORCE_REMOVAL =
      "Restore its volume, or give up those shards with DELETE /cluster/peer/%s?force=true";

  private AdmissionRules() {}

  /** A replica that the catalog assigns to a peer. */
  private record Assigned(CollectionEntry entry, ShardId shard, PeerId peer, ReplicaState state) {
    Stream<PeerId> inSyncElsewhere() {
      return entry.holders(shard, ReplicaState::isActive).filter(other -> !other.equals(peer));
    }

    /** Returns true if it has acknowledged writes that no in-sync replica has. */
    boolean isLastCopy() {
      return (state.mayLeadWrites() || state == ReplicaState.LISTENER)
          && inSyncElsewhere().findAny().isEmpty();
    }

    boolean isIn(StoredReplica stored) {
      return entry.uuid().equals(Objects.requireNonNullElse(stored.collection(), entry.uuid()))
          && stored.incarnation() <= entry.epochsOf(shard).incarnation();
    }

    /** A last copy cannot be rebuilt, so only a change of its points counts. */
    boolean isAlteredIn(StoredReplica stored) {
      var layout = stored.layout();
      if (layout == null || !entry.uuid().equals(stored.collection())) {
        return false;
      }
      if (inSyncElsewhere().findAny().isEmpty()) {
        return isLastCopy() && layout.hasOtherPoints(entry, shard);
      }
      return !layout.equals(
          StoredReplica.Layout.of(entry, shard, layout.refilled() && !state.holdsData()));
    }

    @Override
    public String toString() {
      return "shard %s of %s".formatted(shard, entry.name());
    }
  }

  /**
   * What the leader knows of the other peers, apart from the metadata.
   *
   * @param isHeard tests whether heartbeats arrive from a registered peer
   * @param liveRun returns the id of the process that is heard as a member
   * @param hasAsked tests whether this leader has put off a request with this token
   */
  public record LeaderView(
      UUID cluster,
      Predicate<PeerId> isHeard,
      Function<MemberId, Optional<UUID>> liveRun,
      Predicate<UUID> hasAsked) {}

  public static JoinDecision decide(JoinRequest request, ClusterState state, LeaderView view) {
    var peer = new PeerId(request.peer());
    if (request.cluster() != null && !request.cluster().equals(view.cluster())) {
      return new Refuse("another cluster has answered. Check --bootstrap, and start again");
    }
    // An unsupported release cannot connect, but a peer of the previous one may forward its
    // request.
    int needed = Math.max(PeerProtocolVersions.MIN_SUPPORTED, state.journal().protocol());
    if (request.protocol() < needed) {
      return new Refuse(
          ("peer %s runs an earlier release of Sampo, which cannot read this cluster's metadata;"
                  + " upgrade it before it joins")
              .formatted(peer));
    }
    if (request.member() != null) {
      return move(request, new MemberId(request.member()), state.peers(), view);
    }
    var decision = join(request, peer, state, view.isHeard());
    boolean returns = state.peers().nextJoinNumber(peer) > 0 && state.peers().of(peer).isEmpty();
    return decision instanceof Admit && returns && !view.hasAsked().test(request.token())
        ? new Retry("peer %s was removed, and has to confirm that it returns".formatted(peer))
        : decision;
  }

  private static JoinDecision move(
      JoinRequest request, MemberId member, PeerRegistry peers, LeaderView view) {
    if (peers.uriOf(member).isEmpty()) {
      return new Refuse("peer " + member.peer() + " was removed from this cluster");
    }
    if (view.liveRun().apply(member).filter(run -> !run.equals(request.token())).isPresent()) {
      return new Retry(
          "another process runs as peer %s. Stop that process first".formatted(member.peer()));
    }
    return new Admit(List.of(), List.of(), entry(request, member), List.of(), List.of(), true);
  }

  private static List<PeerId> othersAtUri(JoinRequest request, PeerRegistry peers) {
    return peers.known().values().stream()
        .filter(other -> other.uri().equals(request.uri()))
        .map(other -> other.memberId().peer())
        .filter(other -> other.value() != request.peer() && peers.stays(other))
        .toList();
  }

  private static JoinDecision join(
      JoinRequest request, PeerId peer, ClusterState state, Predicate<PeerId> isHeard) {
    var peers = state.peers();
    var catalog = state.catalog();
    var known = peers.of(peer);
    var repeated = known.filter(before -> before.token().equals(request.token()));
    if (known.isPresent() && repeated.isEmpty() && isHeard.test(peer)) {
      return new Retry(
          ("peer %s is still heard at %s. Stop that process first. To add a peer, start it on an"
                  + " empty volume with another cluster.peer_id")
              .formatted(peer, known.get().uri()));
    }
    var evicted = othersAtUri(request, peers);
    var assigned = assigned(catalog, peer);
    var altered =
        select(request, assigned, (replica, found) -> found != null && replica.isAlteredIn(found));
    var missing =
        select(
            request,
            assigned,
            (replica, found) ->
                found == null
                    || (replica.isAlteredIn(found) ? !replica.isLastCopy() : !replica.isIn(found)));
    boolean keepsReplicas = missing.size() < assigned.size();
    boolean isOwnVolume = keepsReplicas || request.forked() || !altered.isEmpty();
    var objection =
        evicted.stream()
            .flatMap(holder -> checkEviction(request, catalog, holder, isHeard).stream())
            .findFirst()
            .or(() -> isOwnVolume ? Optional.empty() : checkMissing(peer, missing, isHeard));
    if (objection.isPresent()) {
      return objection.get();
    }
    var commands = new ArrayList<>(markDead(missing));
    if (!peers.stays(peer) && BalancerState.of(catalog.keys()).draining().contains(peer)) {
      // The drain that removed this peer must not begin again.
      commands.add(BalancerState.drain(peer, false));
    }
    var member =
        repeated
            .map(PeerRegistry.Peer::memberId)
            .orElseGet(() -> MemberId.of(peer, peers.nextJoinNumber(peer)));
    var lost =
        Stream.concat(missing.stream(), altered.stream())
            .filter(Assigned::isLastCopy)
            .map(replica -> replica.entry().replica(replica.shard()))
            .toList();
    return new Admit(
        evicted,
        commands,
        entry(request, member),
        lost,
        altered.stream().map(replica -> replica.entry().replica(replica.shard())).toList(),
        keepsReplicas);
  }

  private static PeerRegistry.Peer entry(JoinRequest request, MemberId member) {
    return new PeerRegistry.Peer(member.value(), request.uri(), request.version(), request.token());
  }

  private static Optional<JoinDecision> checkEviction(
      JoinRequest request, CatalogState catalog, PeerId holder, Predicate<PeerId> isHeard) {
    var replicas = assigned(catalog, holder);
    if (replicas.stream().anyMatch(replica -> replica.inSyncElsewhere().findAny().isEmpty())) {
      // The first sentence is Qdrant's, which scripts may match.
      return Optional.of(
          new Refuse(
              ("peer URI %s/ already used by peer %s which still has shards, remove its shards"
                          + " first or use a different URI. ")
                      .formatted(request.uri(), holder)
                  + FORCE_REMOVAL.formatted(holder)));
    }
    if (isHeard.test(holder)) {
      return Optional.of(
          new Retry(
              "peer %s is still heard at %s. Stop that process first, or use a different URI"
                  .formatted(holder, request.uri())));
    }
    return awaitSources(replicas, isHeard);
  }

  /**
   * Checks a disk that shows nothing of its peer, whose right volume may still exist. A peer's own
   * volume is admitted whatever it lacks, because its other replicas may be last copies.
   */
  private static Optional<JoinDecision> checkMissing(
      PeerId peer, List<Assigned> missing, Predicate<PeerId> isHeard) {
    var lastCopy = missing.stream().filter(Assigned::isLastCopy).findFirst();
    if (lastCopy.isPresent()) {
      return Optional.of(
          new Refuse(
              "peer %s had the only in-sync replica of %s, which is not on this disk. "
                      .formatted(peer, lastCopy.get())
                  + FORCE_REMOVAL.formatted(peer)));
    }
    return awaitSources(missing, isHeard);
  }

  /** Delays giving up an in-sync replica while all others of its shard are down. */
  private static Optional<JoinDecision> awaitSources(
      List<Assigned> replicas, Predicate<PeerId> isHeard) {
    for (var replica : replicas) {
      var others = replica.inSyncElsewhere().toList();
      if (replica.state().isActive() && !others.isEmpty() && others.stream().noneMatch(isHeard)) {
        return Optional.of(
            new Retry(
                ("%s has no other in-sync replica on a running peer. Start peer %s first. If that"
                        + " has lost its volume, send DELETE /cluster/peer/%2$s?force=true")
                    .formatted(replica, others.getFirst())));
      }
    }
    return Optional.empty();
  }

  private static List<Assigned> assigned(CatalogState catalog, PeerId peer) {
    var replicas = new ArrayList<Assigned>();
    for (var entry : catalog.collections().values()) {
      if (entry.isOn(peer.value())) {
        for (var shard : entry.shardIds()) {
          entry
              .stateAt(peer, shard)
              .ifPresent(state -> replicas.add(new Assigned(entry, shard, peer, state)));
        }
      }
    }
    return replicas;
  }

  /** Selects assigned replicas by their entries in the request. */
  private static List<Assigned> select(
      JoinRequest request,
      List<Assigned> assigned,
      BiPredicate<Assigned, @Nullable StoredReplica> test) {
    var stored =
        Objects.requireNonNull(request.replicas()).stream()
            .collect(Collectors.toMap(one -> one.folder() + "/" + one.shard(), one -> one));
    return assigned.stream()
        .filter(replica -> {
          var folder = PortableFileNames.portable(replica.entry().name());
          var found = stored.get(folder + "/" + replica.shard().value());
          return test.test(replica, found);
        })
        .toList();
  }

  /** Returns one command per collection and state, for the replicas that can be recovered. */
  private static List<CatalogCommand> markDead(List<Assigned> missing) {
    var groups = new LinkedHashMap<List<?>, List<Assigned>>();
    for (var replica : missing) {
      if (replica.state() != ReplicaState.DEAD && replica.inSyncElsewhere().findAny().isPresent()) {
        groups
            .computeIfAbsent(
                List.of(replica.entry().uuid(), replica.state()), _ -> new ArrayList<>())
            .add(replica);
      }
    }
    return groups.values().stream().map(AdmissionRules::setDead).toList();
  }

  private static CatalogCommand setDead(List<Assigned> group) {
    var first = group.getFirst();
    return new CatalogCommand.SetReplicaStates(
        first.entry().uuid(),
        group.stream().map(Assigned::shard).toList(),
        first.peer(),
        first.state(),
        ReplicaState.DEAD);
  }
}
