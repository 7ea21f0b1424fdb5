package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.membership.StoredReplica;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.PeerSurvey;
import io.sampo.cluster.control.start.Refill;
import io.sampo.cluster.control.start.StartAdvice;
import io.sampo.cluster.control.start.StartEvidence;
import io.sampo.cluster.control.start.StartFacts;
import io.sampo.cluster.control.start.StartFacts.Volume;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.control.start.StartRule;
import io.sampo.cluster.control.start.StartRules;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LostStoreException;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the inputs of {@link StartRules}, and carries out the decision on the storage folder. It
 * changes nothing before the start is accepted, and before a cluster has admitted a joiner. Blocks
 * while it contacts other peers.
 */
final class MembershipStarter {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipStarter.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A refill waits this many times as long as other starts, for a majority that starts with it. */
  private static final int REFILL_PATIENCE = 4;

  /**
   * The way to other peers.
   *
   * @param version this peer's, as reported to clients
   */
  record Contacts(PeerSurvey survey, JoinClient joins, String version) {}

  /**
   * The membership with which Raft starts.
   *
   * @param joined true if a cluster has just admitted this peer
   */
  record Started(StoredMembership membership, boolean joined) {}

  private final LocalNodeSettings settings;
  private final PeerVolume volume;
  private final StartFlags flags;
  private final StoredVolume stored;
  private final Volume kind;
  private final PeerId self;

  MembershipStarter(
      LocalNodeSettings settings, PeerVolume volume, StoredVolume stored, StartFlags flags) {
    this.settings = settings;
    this.volume = volume;
    this.flags = flags;
    this.stored = stored;
    this.kind = stored.classify();
    this.self =
        stored
            .current()
            .or(stored::remembered)
            .map(membership -> membership.member().peer())
            .or(volume.peerId()::read)
            .orElseGet(() -> new PeerId(settings.peerIds().getAsLong()));
  }

  PeerId self() {
    return self;
  }

  /** Returns true if the decision depends on other peers even without {@code cluster.enabled}. */
  boolean isMember() {
    return kind == Volume.MEMBER;
  }

  /**
   * Decides and prepares the start.
   *
   * @param contacts may be empty for a standalone node that is no member
   * @throws ClusterJoinException if the start is refused
   * @throws LostStoreException if the node has lost its metadata, and has no cluster to join
   */
  Started start(Optional<Contacts> contacts) {
    boolean returns = kind == Volume.DETACHED && flags.uri().isPresent();
    var subject = returns ? stored.saved() : stored.current();
    if (subject.isEmpty()) {
      return startWithoutMetadata(contacts);
    }
    var run = contacts.map(found -> found.survey().run()).orElseGet(settings.uuids());
    boolean mayResume = flags.uri().isPresent() && !flags.reinit() && kind != Volume.REMOVED;
    var unasked = StartEvidence.of(kind, subject.get(), flags, run);
    contacts.ifPresent(found -> found.survey().serveStarting(subject.get(), mayResume));
    long deadlineNanos = settings.scheduler().nanoTime() + patience().toNanos();
    for (boolean isFirst = true; ; isFirst = false) {
      boolean hasWaited = settings.scheduler().nanoTime() - deadlineNanos >= 0;
      var evidence = contacts.map(found -> ask(found.survey(), unasked)).orElse(unasked);
      var rule = StartRules.decide(evidence.facts(hasWaited));
      if (rule != StartRule.WAIT) {
        return carryOut(rule, evidence, contacts);
      }
      if (isFirst) {
        LOG.info("Waiting up to {} s for the other peers", patience().toSeconds());
      }
      settings.scheduler().pause(PAUSE).toCompletableFuture().join();
    }
  }

  /** Returns how long to ask. What others say of a peer that has just failed must have expired. */
  private Duration patience() {
    return Collections.max(
        List.of(
            settings.get(ClusterKeys.BOOTSTRAP_TIMEOUT),
            settings.get(ClusterKeys.SILENCE_LIMIT).multipliedBy(2)));
  }

  private static StartEvidence ask(PeerSurvey survey, StartEvidence evidence) {
    return survey
        .ask(evidence, evidence.urisToAsk(), StartEvidence::isConclusive)
        .toCompletableFuture()
        .join();
  }

  private Started startWithoutMetadata(Optional<Contacts> contacts) {
    var rule = StartRules.decide(StartFacts.withoutMetadata(kind, flags));
    if (rule == StartRule.NO_METADATA) {
      throw loss();
    }
    if (rule == StartRule.REFILL) {
      return refill(contacts.orElseThrow());
    }
    return rule == StartRule.JOIN
        ? join(contacts.orElseThrow(), flags.bootstrap().orElseThrow(), null, false)
        : new Started(volume.found(self, settings.uuids().get()), false);
  }

  private CatalogState catalog() {
    return stored
        .current()
        .map(membership -> membership.state().catalog())
        .orElse(CatalogState.EMPTY);
  }

  private LostStoreException loss() {
    var raft = volume.raftFolder();
    var missing = new StorageFailure.Lost(raft, "this node's metadata are missing");
    return stored.loss().orElseGet(() -> new LostStoreException(raft, List.of(missing)));
  }

  private Started refill(Contacts contacts) {
    var loss = loss().getMessage();
    LOG.warn("{}. Asking the other members to refill this peer", loss);
    var unasked =
        StartEvidence.of(kind, stored.remembered().orElseThrow(), flags, contacts.survey().run());
    long deadlineNanos = settings.scheduler().nanoTime() + REFILL_PATIENCE * patience().toNanos();
    while (true) {
      switch (Refill.decide(ask(contacts.survey(), unasked), stored.loss().isPresent())) {
        case Refill.Join(var source) -> {
          return join(contacts, source);
        }
        case Refill.Wait _ when settings.scheduler().nanoTime() - deadlineNanos < 0 ->
            settings.scheduler().pause(PAUSE).toCompletableFuture().join();
        case Refill.Wait(var advice) -> throw new ClusterJoinException(loss + ". " + advice);
        case Refill.Refuse(var advice) -> throw new ClusterJoinException(loss + ". " + advice);
      }
    }
  }

  private Started carryOut(StartRule rule, StartEvidence evidence, Optional<Contacts> contacts) {
    var advice = StartAdvice.of(rule, evidence);
    if (rule.action() != StartRule.Action.REFUSE) {
      advice.ifPresent(LOG::warn);
    }
    return switch (rule.action()) {
      case REFUSE -> throw new ClusterJoinException(advice.orElseThrow());
      case JOIN -> join(contacts.orElseThrow(), evidence.bootstrapAnswer().orElseThrow());
      case FOLLOW -> join(contacts.orElseThrow(), evidence.rivalAnswer().orElseThrow());
      case REJOIN ->
          join(
              contacts.orElseThrow(),
              evidence.forkAnswer().orElseThrow().uri(),
              evidence.self().cluster(),
              true);
      case RESUME -> kept(resume());
      case STAY_DETACHED -> kept(volume.dropSaved());
      case STAY_REMOVED -> kept(stayRemoved());
      case DETACH ->
          kept(evidence.self().isSole() ? evidence.self() : volume.detach(settings.uuids().get()));
      case REINIT -> kept(reinit(evidence));
      case FOUND, REFILL, WAIT -> throw new IllegalStateException(rule + " with " + kind);
    };
  }

  private Started kept(StoredMembership membership) {
    if (kind == Volume.MEMBER) {
      volume.markLostIfWiped(membership);
    }
    return new Started(membership, false);
  }

  /** Returns the membership that the decision was about. In a cluster, no other one is kept. */
  private StoredMembership resume() {
    if (flags.uri().isEmpty() || stored.saved().isEmpty()) {
      return stored.current().orElseThrow();
    }
    return kind == Volume.DETACHED ? volume.restoreSaved() : volume.dropSaved();
  }

  private StoredMembership stayRemoved() {
    var membership = resume();
    volume.removal().set();
    return membership;
  }

  /** A cluster of one keeps its id, so that its removed peers still recognize it. */
  private StoredMembership reinit(StartEvidence evidence) {
    var membership = resume();
    boolean isSame = membership.isSole() && !evidence.hasMoved();
    return volume.reinit(isSame ? membership.cluster() : settings.uuids().get());
  }

  private Started join(Contacts contacts, StartEvidence.Answer answer) {
    LOG.warn("Giving up the local Raft state, and joining as a new member");
    return join(contacts, answer.uri(), answer.standing().cluster(), false);
  }

  /** A peer that has forked also tells how its history has changed each replica. */
  private List<StoredReplica> listReplicas(boolean hasForked) {
    var replicas = volume.replicas(catalog());
    return hasForked
        ? replicas.listWithCopies().stream()
            .map(replica -> replica.withLayoutIn(catalog(), self))
            .toList()
        : replicas.list();
  }

  private Started join(
      Contacts contacts, String bootstrap, @Nullable UUID cluster, boolean hasForked) {
    var timeout = settings.get(ClusterKeys.BOOTSTRAP_TIMEOUT);
    var address = PeerAddress.of(bootstrap);
    LOG.info(
        "Joining the cluster through bootstrap peer {}, with a timeout of {} s",
        address,
        timeout.toSeconds());
    var request =
        new JoinRequest(
            self.value(),
            flags.uri().orElseThrow(),
            contacts.version(),
            null,
            settings.uuids().get(),
            PeerProtocolVersions.CURRENT,
            cluster,
            listReplicas(hasForked),
            hasForked);
    try {
      var admitted = contacts.joins().join(request, address, timeout);
      if (stored.loss().isPresent()) {
        volume.setRaftAside();
      }
      return new Started(volume.join(admitted, catalog()), true);
    } catch (JoinClient.JoinFailedException e) {
      throw new ClusterJoinException(String.valueOf(e.getMessage()));
    }
  }
}
