package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.PossibleLoss;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.control.membership.StoredReplica;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyEvidence.Health;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.custody.CopyRule.Action;
import io.sampo.cluster.data.custody.CopySimulation.Guard;
import io.sampo.cluster.data.custody.SimulatedCluster.Commit;
import io.sampo.cluster.data.custody.SimulatedCopy.Fault;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A peer of a {@link CopySimulation}. {@link CopyEvidence} and {@link CopyRules} decide, and each
 * method takes the steps of the class that it names, without threads or files.
 */
final class SimulatedPeer {
  private static final ShardFolders FOLDERS = new ShardFolders(Path.of("storage"));
  private static final long RETENTION_SECONDS = 120;

  enum Status {
    DOWN,
    /** It runs with its volume's catalog, and has met no leader. */
    STARTING,
    UP,
    /** It has been up, and is cut off. */
    SILENT
  }

  /** A snapshot of the volume. */
  record Snapshot(Commit commit, List<SimulatedCopy> copies, Set<ReplicaId> twins) {}

  final PeerId self;
  final List<SimulatedCopy> copies = new ArrayList<>();
  final SimulatedFence fence;
  Commit commit = Commit.NONE;
  Status status = Status.DOWN;

  /** The catalog that the volume had at the start. */
  CatalogState stored = CatalogState.EMPTY;

  private final SimulatedCluster cluster;
  private final SimulatedProbe probe;
  private final Set<ReplicaId> twins = new HashSet<>();
  private final Map<ReplicaId, SimulatedCopy> claimed = new LinkedHashMap<>();
  private final Set<ReplicaId> uncleaned = new LinkedHashSet<>();
  private long caughtUpAt = CopyEvidence.NOT_CAUGHT_UP;

  SimulatedPeer(SimulatedCluster cluster, PeerId self) {
    this.cluster = cluster;
    this.self = self;
    probe = new SimulatedProbe(cluster, this);
    fence = new SimulatedFence(cluster, this);
  }

  CatalogState catalog() {
    return commit.catalog();
  }

  CopyEvidence evidence() {
    return new CopyEvidence(catalog(), caughtUpAt, self, SimulatedCluster.LINEAGE, FOLDERS);
  }

  Snapshot snapshot() {
    return new Snapshot(
        commit, copies.stream().map(SimulatedCopy::duplicate).toList(), Set.copyOf(twins));
  }

  void rollBack(Snapshot snapshot) {
    status = Status.DOWN;
    commit = snapshot.commit();
    copies.clear();
    snapshot.copies().forEach(copy -> copies.add(copy.duplicate()));
    twins.clear();
    twins.addAll(snapshot.twins());
    cluster.trace("peer %s is rolled back to #%d: %s", self, catalog().index(), copies);
  }

  void start() {
    cluster.trace("peer %s starts at #%d", self, catalog().index());
    status = Status.STARTING;
    stored = catalog();
    caughtUpAt = CopyEvidence.NOT_CAUGHT_UP;
    claimed.clear();
    uncleaned.clear();
    copies.forEach(this::watch);
    fence.start();
  }

  /** Catches up with the leader, entry by entry or from a Raft snapshot. */
  void connect() {
    if (cluster.head.since(commit).isEmpty()) {
      start();
      if (!join()) {
        return;
      }
    }
    cluster.trace("peer %s catches up from #%d", self, catalog().index());
    var missed = cluster.head.since(commit).orElseThrow();
    for (var next : cluster.random.nextBoolean() ? missed : List.of(cluster.head)) {
      follow(next);
      if (cluster.random.nextInt(missed.size() + 1) == 0) {
        List.copyOf(copies).forEach(this::visit);
      }
    }
    status = Status.UP;
    if (!evidence().hasCaughtUp()) {
      caughtUpAt = catalog().index();
      findUncleaned();
      reconcile();
    }
  }

  /** {@link StoredReplicas}. */
  private boolean join() {
    if (copies.stream().anyMatch(copy -> copy.fault == Fault.UNREADABLE)) {
      return false;
    }
    var listed = new LinkedHashMap<Path, StoredReplica>();
    for (var copy : Stream.concat(in(Place.COLLECTIONS), in(Place.RESHARDED)).toList()) {
      var name = copy.asCopy().parent().getFileName().toString();
      var record = copy.record;
      var replica =
          new StoredReplica(name, record.collection(), record.shard(), record.incarnation());
      if (copy.hasShard) {
        listed.putIfAbsent(copy.folder, replica.withLayoutIn(catalog(), self));
      }
    }
    var admit = cluster.admit(self, List.copyOf(listed.values())).orElse(null);
    if (admit == null) {
      return false;
    }
    for (var copy : in(Place.RESHARDED).toList()) {
      if (admit.lost().contains(copy.id())
          && admit.altered().contains(copy.id())
          && at(copy.folder).isEmpty()) {
        copies.add(new SimulatedCopy(copy.folder, Place.COLLECTIONS, copy.record));
      }
    }
    in(Place.COLLECTIONS)
        .filter(copy -> admit.altered().contains(copy.id()))
        .forEach(copy -> copy.record = copy.record.withReason(Reason.DIVERGED, 0));
    if (!admit.keepsReplicas()) {
      in(Place.COLLECTIONS).forEach(copy -> copy.place = Place.FORMER);
      twins.clear();
    }
    twins.addAll(admit.lost());
    commit = Commit.NONE;
    start();
    return true;
  }

  Stream<SimulatedCopy> in(Place place) {
    return copies.stream().filter(copy -> copy.place == place);
  }

  Optional<SimulatedCopy> at(Path folder) {
    return in(Place.COLLECTIONS).filter(copy -> copy.folder.equals(folder)).findFirst();
  }

  Optional<SimulatedCopy> at(CollectionEntry entry, ShardId shard) {
    return at(FOLDERS.of(entry, shard));
  }

  /** Returns the copy in a replica's folder, if its record names that shard. */
  Optional<SimulatedCopy> own(ReplicaId id) {
    return in(Place.COLLECTIONS)
        .filter(copy -> copy.id().equals(id))
        .filter(copy ->
            catalog().collection(id.collection()).filter(copy.record::isShardOf).isPresent())
        .findFirst();
  }

  /** Returns an assigned replica, if it is in service. */
  Optional<SimulatedCopy> open(ReplicaId id) {
    return Optional.ofNullable(claimed.get(id)).filter(copy -> healthOf(copy.id()) == Health.SOUND);
  }

  /** What {@code ReplicaRegistry} shows. */
  private Health healthOf(ReplicaId id) {
    var copy = claimed.get(id);
    if (fence.isRolledBack(id)) {
      return fence.isDiverged(id) ? Health.DIVERGED : Health.OUTDATED;
    }
    if (copy == null) {
      return own(id).map(SimulatedPeer::healthOf).orElse(Health.SOUND);
    }
    var entry = catalog().require(id);
    if (copy.record.incarnation() < entry.epochsOf(id.shard()).minIncarnation(self)
        || (copy.record.reason() == Reason.SPARE && isBeingFilled(id))) {
      return Health.OUTDATED;
    }
    return healthOf(copy);
  }

  private static Health healthOf(SimulatedCopy copy) {
    return copy.fault != Fault.NONE
        ? Health.BLOCKED
        : copy.hasShard ? Health.SOUND : Health.DAMAGED;
  }

  private boolean isBeingFilled(ReplicaId id) {
    return catalog().stateAt(self, id).filter(CopyEvidence::isBeingFilled).isPresent();
  }

  /** {@link Custody} and {@link HostedCopies#follow}. */
  void follow(Commit next) {
    var before = catalog();
    var changes = next.catalog().changesSince(before);
    if (evidence().hasCaughtUp()) {
      changes.forEach(this::keepBeforeResharding);
    }
    commit = next;
    fence.follow(before, changes);
    var basis = evidence().hasCaughtUp() ? before : stored;
    for (var copy : in(Place.COLLECTIONS).toList()) {
      var id = copy.id();
      var state = catalog().stateAt(self, id);
      if (state.equals(before.stateAt(self, id))) {
        continue;
      }
      watch(copy);
      if (basis.index() == 0 || !catalog().hasShard(id)) {
        continue;
      }
      if (state.isPresent()) {
        copy.record = copy.record.assignedIn(catalog().require(id), state.get());
      } else if (copy.record.isInSyncIn(basis, self) && !fence.isRolledBack(id)) {
        copy.record = copy.record.departedFrom(basis.require(id), catalog().index());
      }
    }
    if (evidence().hasCaughtUp() && !changes.isEmpty()) {
      reconcile();
    }
  }

  /** {@link ReshardingCopier}. */
  private void keepBeforeResharding(CollectionChange change) {
    var before = change.before();
    var after = change.after();
    var resharding = after == null ? null : after.resharding();
    if (before == null
        || after == null
        || resharding == null
        || before.hasSameReshardingState(after)) {
      return;
    }
    for (var shard : ReshardingRules.shards(before, resharding.key())) {
      var content = ShardContent.of(before, shard);
      var replica = open(before.replica(shard));
      if (replica.isPresent()
          && before.stateAt(self, shard).filter(ReplicaState::isActive).isPresent()
          && !content.equals(ShardContent.of(after, shard))) {
        in(Place.RESHARDED)
            .filter(old -> old.id().equals(before.replica(shard)) && old.record.isShardOf(before))
            .filter(old -> old.record.content().equals(content))
            .toList()
            .forEach(old -> delete(old, CopyRule.COVERED));
        keep(replica.get(), Place.RESHARDED, Reason.RESHARDED).record =
            CopyRecord.of(SimulatedCluster.LINEAGE.cluster(), before, shard)
                .withContent(content)
                .withReason(Reason.RESHARDED, catalog().index());
      }
    }
  }

  SimulatedCopy keep(SimulatedCopy replica, Place place, Reason reason) {
    var copy = replica.duplicate();
    copy.place = place;
    copy.record = copy.record.withReason(reason, catalog().index());
    copies.add(copy);
    watch(copy);
    cluster.trace("peer %s keeps %s", self, copy);
    return copy;
  }

  private void watch(SimulatedCopy copy) {
    copy.watchedSeconds = cluster.nowSeconds;
    copy.rule = CopyRule.UNDECIDED;
  }

  /** The replica manager, which releases and claims folders as the catalog assigns them. */
  private void reconcile() {
    for (var replica : List.copyOf(claimed.entrySet())) {
      var copy = replica.getValue();
      if (catalog().stateAt(self, replica.getKey()).isEmpty()
          || evidence().of(copy.asCopy(), Health.SOUND, null).shard() != Shard.EXISTS) {
        release(replica.getKey());
        if (copy.fault != Fault.UNREADABLE) {
          carryOut(copy, evidence().of(copy.asCopy(), Health.SOUND, null));
        }
      }
    }
    claimAll();
  }

  private void claimAll() {
    for (var entry : catalog().collections().values()) {
      for (var shard : entry.shardIds()) {
        if (!claimed.containsKey(entry.replica(shard))) {
          entry.stateAt(self, shard).ifPresent(state -> claim(entry, shard, state));
        }
      }
    }
  }

  private void release(ReplicaId id) {
    claimed.remove(id);
    fence.clear(id);
  }

  /** {@link HostedCopies#claim}. */
  private void claim(CollectionEntry entry, ShardId shard, ReplicaState state) {
    var id = entry.replica(shard);
    var found = at(entry, shard).orElse(null);
    if (found != null) {
      if (!cluster.has(Guard.KEY_IN_RECORD) && found.id().equals(id)) {
        found.record = withKey(found.record, CopyRecord.keyOf(entry, shard));
      }
      var facts = evidence().of(found.asCopy(), Health.SOUND, id);
      var rule = CopyRules.decide(facts);
      if (found.fault == Fault.UNREADABLE || rule == CopyRule.UNDECIDED) {
        return;
      }
      if (facts.role() == Role.DISPLACED || rule == CopyRule.UNCLAIMED) {
        carryOut(found, facts);
      }
    }
    var own =
        at(entry, shard)
            .or(() ->
                in(Place.ORPHANS)
                    .filter(copy -> copy.mayReturn && copy.id().equals(id))
                    .findFirst()
                    .filter(copy -> copy.record.isShardOf(entry)));
    boolean hasShard = own.filter(copy -> copy.hasShard).isPresent();
    boolean hasVanished = state != ReplicaState.INITIALIZING && !hasShard && twins.contains(id);
    var fresh =
        CopyRecord.of(SimulatedCluster.LINEAGE.cluster(), entry, shard)
            .withArrival(state.holdsData() ? 0 : Arrivals.reported(catalog(), self, id));
    var copy =
        own.orElseGet(() -> new SimulatedCopy(FOLDERS.of(entry, shard), Place.COLLECTIONS, fresh));
    if (own.isEmpty()) {
      copies.add(copy);
    }
    copy.place = Place.COLLECTIONS;
    copy.mayReturn = false;
    copy.record = hasShard || hasVanished ? copy.record : fresh;
    claimed.put(id, copy);
    if (copy.record.isDivergedFrom(entry, self)) {
      fence.markDiverged(id);
    }
    if (!hasVanished) {
      fence.check(id, hasShard);
      if (!fence.isRolledBack(id)) {
        copy.hasShard = true;
        copy.record = copy.record.assignedIn(entry, state);
        twins.add(id);
      }
    }
    cluster.trace("peer %s claims %s: %s", self, copy, healthOf(id));
  }

  private static CopyRecord withKey(CopyRecord old, String key) {
    return new CopyRecord(
        old.cluster(),
        old.collection(),
        old.shard(),
        key,
        old.incarnation(),
        old.arrival(),
        old.ringSize(),
        old.reason(),
        old.since());
  }

  /** Runs each of the peer's loops once. */
  void work() {
    if (status == Status.UP) {
      claimAll();
      List.copyOf(claimed.keySet()).forEach(this::tend);
      fence.report();
      uncleaned.removeIf(this::clean);
    }
    if (status != Status.DOWN) {
      cluster.shuffled(copies).stream().filter(this::isWatched).forEach(this::visit);
    }
  }

  private boolean isWatched(SimulatedCopy copy) {
    return copy.rule != CopyRule.SERVE
        || copy.record.reason() == Reason.LOSSY
        || !claimed.containsValue(copy);
  }

  /** {@link Custodian#isReplaceable}, and the changes of state that a peer requests. */
  private void tend(ReplicaId id) {
    var copy = claimed.get(id);
    var health = healthOf(id);
    if (copy == null || health == Health.BLOCKED) {
      return;
    }
    var entry = catalog().require(id);
    var state = entry.stateAt(self, id.shard()).orElseThrow();
    if (health == Health.SOUND) {
      var resharding = entry.resharding();
      if (state == ReplicaState.INITIALIZING
          || (state == ReplicaState.PARTIAL
              && resharding != null
              && resharding.up()
              && resharding.changes(id.shard().value()))) {
        cluster.commit(
            new CatalogCommand.SetReplicaStates(
                id.collection(), List.of(id.shard()), self, state, ReplicaState.ACTIVE));
      }
    } else if (state.isActive()) {
      cluster.markDead(self, id);
    } else if (isBeingFilled(id) && copy.fault == Fault.NONE) {
      var facts = evidence().of(copy.asCopy(), health, id).with(probe.askSource(id));
      if (carryOut(copy, facts)) {
        release(id);
        twins.remove(id);
        claimAll();
      }
    }
  }

  /** A visit of the {@link Custodian}. */
  private void visit(SimulatedCopy copy) {
    boolean isHidden = copy.fault == Fault.UNREADABLE;
    if (!copies.contains(copy) || (isHidden && cluster.has(Guard.UNKNOWN_IS_NOT_ABSENT))) {
      return;
    }
    var facts = evidence().of(copy.asCopy(), isHidden ? Health.SOUND : healthOf(copy.id()), null);
    if (CopyRules.decide(facts).action() == Action.ASK) {
      facts = facts.with(probe.ask(copy, facts));
    }
    boolean isInWindow =
        cluster.nowSeconds - copy.watchedSeconds < RETENTION_SECONDS
            || status != Status.UP
            || !cluster.hasLeader();
    facts =
        facts.retained(
            isInWindow && (copy.place == Place.RESHARDED || copy.record.ringSize() != 0));
    var rule = CopyRules.decide(facts);
    if (rule != copy.rule && !rule.action().vacates()) {
      fire(rule, copy, facts);
    }
    copy.rule = rule;
    switch (rule.action()) {
      case SERVE, WAIT, ASK, KEEP -> {}
      case ANNOUNCE -> announceLoss(copy);
      case PROMOTE -> promote(copy);
      case REINSTALL -> rewind(copy);
      case TO_REPLACED, TO_SALVAGED, TO_ORPHANS, TO_DELETED, DELETE -> {
        if (!claimed.containsValue(copy)) {
          carryOut(copy, facts);
        }
      }
    }
  }

  private void fire(CopyRule rule, SimulatedCopy copy, CopyFacts facts) {
    cluster.count(rule.action() + " " + rule);
    if (rule != CopyRule.SERVE) {
      cluster.trace("peer %s: %s for %s, by %s", self, rule, copy, facts);
    }
  }

  /** {@link Disposer}. */
  private boolean carryOut(SimulatedCopy copy, CopyFacts facts) {
    var rule = CopyRules.decide(facts);
    if (!rule.action().vacates()) {
      return false;
    }
    fire(rule, copy, facts);
    if (copy.place == Place.COLLECTIONS) {
      if (rule.action() == Action.DELETE
          || rule.action() == Action.TO_DELETED
          || facts.shard() == Shard.RESHARDED
          || catalog().stateAt(self, copy.id()).isEmpty()) {
        twins.remove(copy.id());
      }
      var reason = rule.action() == Action.TO_REPLACED ? Reason.REPLACED : Reason.ORPHANED;
      copy.record =
          copy.record.withReason(
              copy.record.reason() == Reason.NONE ? reason : copy.record.reason(),
              catalog().index());
      copy.mayReturn = catalog().collection(copy.record.collection()).isEmpty();
    }
    if (rule.action() == Action.DELETE) {
      delete(copy, rule);
    } else if (rule.action() == Action.TO_DELETED) {
      copy.folder = evidence().shelfOf(copy.asCopy()).orElseThrow();
      copy.place = Place.DELETED;
      watch(copy);
    } else {
      copy.place =
          rule.action() == Action.TO_REPLACED
              ? Place.REPLACED
              : rule.action() == Action.TO_SALVAGED ? Place.SALVAGED : Place.ORPHANS;
      watch(copy);
    }
    return true;
  }

  private void delete(SimulatedCopy copy, CopyRule rule) {
    copies.remove(copy);
    if (copy.place == Place.DELETED && cluster.head.since(commit).isPresent()) {
      cluster.invariants.checkPurged(copy);
    }
    cluster.invariants.checkLosses(rule + " in " + copy.place);
  }

  /** {@link Repairs#promote}. */
  private void promote(SimulatedCopy copy) {
    copy.record = copy.record.withArrival(catalog().index());
    if (status == Status.UP && cluster.commit(promotionOf(copy.id(), catalog().index()))) {
      cluster.invariants.checkNewest(copy);
    }
  }

  ReviveShard promotionOf(ReplicaId id, long arrival) {
    var lost = catalog().require(id).holders(id.shard(), IncarnationRules::isInSync).toList();
    return new ReviveShard(
        id.collection(), id.shard(), self, new ReviveShard.Renewal.Promote(lost, arrival));
  }

  /** {@link Repairs#reinstall}. */
  private void rewind(SimulatedCopy earlier) {
    var id = earlier.id();
    var replica = claimed.get(id);
    if (replica == null || replica.fault != Fault.NONE || !reportLoss(id)) {
      return;
    }
    if (replica.hasShard) {
      keep(replica, Place.ORPHANS, Reason.DIVERGED);
    }
    replica.adopt(earlier);
    replica.record =
        replica
            .record
            .withIncarnation(catalog().require(id).epochsOf(id.shard()).incarnation())
            .withArrival(Arrivals.reported(catalog(), self, id))
            .withReason(Reason.NONE, catalog().index());
    fence.clear(id);
  }

  /** {@link Repairs#announceLoss}. */
  private void announceLoss(SimulatedCopy copy) {
    var id = copy.id();
    if (open(id).isPresent() && reportLoss(id)) {
      cluster.invariants.excuseAllBut(copy, CopyInvariants.Excuse.SALVAGE);
      cluster.commit(
          new ReviveShard(id.collection(), id.shard(), self, new ReviveShard.Renewal.Restore(0)));
      copy.record = copy.record.withReason(Reason.NONE, 0);
    }
  }

  private boolean reportLoss(ReplicaId id) {
    return status == Status.UP && cluster.commit(new PossibleLoss(id, "it was repaired").record());
  }

  /** {@link MovedPointCleaner#start}. */
  private void findUncleaned() {
    for (var change : catalog().changesSince(stored)) {
      var before = change.before();
      var after = change.after();
      if (before != null
          && after != null
          && after.ring() != 0
          && !before.hasSameReshardingState(after)) {
        before.shardIds().stream()
            .filter(shard -> before.stateAt(self, shard).isPresent())
            .forEach(shard -> uncleaned.add(after.replica(shard)));
      }
    }
  }

  /** Returns true once a replica needs no cleaning any more. */
  private boolean clean(ReplicaId id) {
    if (catalog().stateAt(self, id).filter(ReplicaState::isActive).isEmpty()) {
      return true;
    }
    var entry = catalog().require(id);
    var replica = open(id).orElse(null);
    if (replica == null || entry.resharding() != null || !cluster.hasLeader()) {
      return false;
    }
    var moved =
        replica.points.stream()
            .filter(point -> !SimulatedCluster.owns(entry, id.shard(), point))
            .toArray();
    if (moved.length > 0) {
      var answer =
          probe.askHeirs(
              SimulatedCluster.ringOf(entry, id.shard()).stream().map(entry::replica).toList());
      if (answer == Answer.UNKNOWN) {
        return false;
      }
      if (answer == Answer.LOST) {
        keep(replica, Place.ORPHANS, Reason.RESHARDED);
      }
      cluster.trace("peer %s cleans %s", self, replica);
      Arrays.stream(moved).forEach(replica.points::clear);
      cluster.invariants.checkLosses("the cleaning of moved points");
    }
    return true;
  }
}
