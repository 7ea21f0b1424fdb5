package io.sampo.fault;

import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.harness.Dice;
import io.sampo.harness.Layout;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.CollectionWriters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.commons.io.function.Uncheck;

/**
 * One round of a consistency test: clients write to a collection while faults are injected.
 * Afterwards all replicas must recover, converge and be consistent with the recorded history.
 */
final class HistoryRound {

  /** The JVM option with which peers ignore epochs and do not confirm reads. */
  static final String WITHOUT_FENCING = "-Dsampo.fencing=false";

  private static final List<Long> POINTS =
      LongStream.rangeClosed(1, Workload.POINTS).boxed().toList();

  private static final Duration METADATA_LIMIT = Duration.ofSeconds(5);
  private static final Duration METADATA_PAUSE = Duration.ofSeconds(1);

  /** Time that writes continue during recovery from the last fault. */
  private static final Duration CALM = Duration.ofSeconds(2);

  /** Maximum number of violations whose point histories are printed. */
  private static final int TOLD = 5;

  private static final String EVICTION = "the disk is almost full: evicting WAL history";

  private final LocalCluster cluster;
  private final RoundSettings settings;
  private final Nemesis nemesis;

  private final ReplicatedCollection collection;
  private final RandomOperator operator;
  private final RandomClocks clocks;
  private final History history = new History();
  private final long earlierEvictions;
  private final boolean hasHalves;
  private final List<ConsistencyViolation> wrong = new ArrayList<>();
  private final CollectionLedger collections = new CollectionLedger();
  private final Multiset<String> counts = TreeMultiset.create();

  private HistoryRound(LocalCluster cluster, RoundSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
    this.earlierEvictions = countEvictions();
    this.hasHalves = cluster.peers().size() % 2 == 0;
    this.collection =
        settings.isUnset()
            ? ReplicatedCollection.createUnset(cluster, settings.copies())
            : ReplicatedCollection.create(
                cluster,
                settings.shards(),
                settings.copies(),
                settings.factor(),
                settings.metadata());
    this.nemesis = new Nemesis(collection, settings.faults(), settings.seed());
    // By default, timestamps order the writes, so a skewed clock may lose one.
    this.clocks =
        new RandomClocks(settings.linearizable() ? cluster.peers() : List.of(), settings.seed());
    this.operator = new RandomOperator(collection, settings.seed());
  }

  /** Runs a round on a healthy cluster. */
  static RoundReport run(LocalCluster cluster, RoundSettings settings) {
    var round = new HistoryRound(cluster, settings);
    return round.run(cluster.peers(), round::injectFaults, () -> {});
  }

  /** Runs a round without any setting, in which clients also compete for {@link Claims}. */
  static RoundReport unset(LocalCluster cluster, RoundSettings settings) {
    var round = new HistoryRound(cluster, settings);
    var claims = new Claims(cluster, settings.copies());
    Runnable trouble =
        () -> {
          try (var workers = new Workers()) {
            claims.start(workers, new Dice(settings.seed()));
            round.injectFaults();
          }
        };
    return round.run(
        cluster.peers(),
        trouble,
        () -> {
          round.wrong.addAll(claims.check());
          round.counts.add("won_claim", claims.won());
        });
  }

  /**
   * Runs a round while a {@link RandomOperator} moves replicas and reshards, a schedule makes
   * backups, consumers read the {@link RoundChanges}, an {@link IdleTenant} is forked, and a client
   * creates and deletes other collections.
   *
   * @param leaving a peer that is drained and removed during the round
   */
  static RoundReport operated(
      LocalCluster cluster, RoundSettings settings, Optional<Peer> leaving) {
    var round = new HistoryRound(cluster, settings);
    var staying = new ArrayList<>(cluster.peers());
    leaving.ifPresent(staying::remove);
    leaving.ifPresent(round.operator::planDrain);
    var changes = new RoundChanges(round.collection, staying, settings.seed());
    var backups = new RoundBackups(round.collection);
    round.attempt(backups::schedule);
    var moments = new RoundMoments(round.collection, settings.seed());
    round.attempt(moments::begin);
    var tenant = new IdleTenant(cluster, staying, settings.seed());
    return round.run(
        staying,
        () -> round.operate(backups, tenant, changes),
        () -> {
          round.checkCollections();
          round.checkChanges(changes, leaving.isPresent());
          boolean isTimed = round.clocks.jumps() == 0;
          int restored = moments.restore(round.history, POINTS, isTimed, leaving.isPresent());
          round.counts.add(isTimed ? "restore_moment" : "restore_untimed_moment", restored);
          round.restoreEach(backups);
          round.counts.add("fork", tenant.check());
        });
  }

  /**
   * Restores each backup, and adds its points to the history as a read at the time of the backup.
   * If clocks were skewed, that time is unknown.
   */
  private void restoreEach(RoundBackups backups) {
    boolean timed = clocks.jumps() == 0;
    int restored = 0;
    for (var backup : backups.finish()) {
      var asked = cluster.peer(restored++ % cluster.peers().size());
      backups.restore(backup, asked);
      awaitWell();
      var found = collection.awaitPoints(asked, POINTS);
      long begin = timed ? backup.begin() : Long.MIN_VALUE;
      long end = timed ? backup.end() : System.nanoTime();
      history.add(POINTS, found, begin, end, false, "backup " + backup.name());
      checkCount();
      backups.delete(backup);
    }
    counts.add("restore_backup", restored);
  }

  /** Compares the collections on all peers with the acknowledged changes, and deletes them. */
  private void checkCollections() {
    cluster.awaitHealth();
    collections
        .settle(cluster.awaitSameCollections())
        .forEach(text -> wrong.add(ConsistencyViolation.of(Kind.METADATA, text)));
    for (var name : collections.present()) {
      cluster.awaitOk("deletion of " + name, () -> cluster.peer(0).drop(name, METADATA_LIMIT));
    }
  }

  private void checkChanges(RoundChanges changes, boolean hasDrained) {
    // A full disk evicts changes from a WAL. The archive then has them, unless a step of the clock
    // has ended its range.
    boolean hasEvicted = countEvictions() > earlierEvictions;
    wrong.addAll(changes.check(history, hasDrained || (hasEvicted && clocks.jumps() > 0)));
    changes.counts().forEach(counts::add);
  }

  private long countEvictions() {
    return cluster.logged(EVICTION).size();
  }

  private void operate(RoundBackups backups, IdleTenant tenant, RoundChanges changes) {
    try (var workers = CollectionWriters.start(cluster, collections, 1, METADATA_PAUSE)) {
      changes.start(workers);
      operator.start(workers);
      tenant.start(workers);
      injectFaults();
    }
    backups.suspend();
    operator.awaitDrain();
  }

  private void injectFaults() {
    try (var workers = new Workers()) {
      clocks.start(workers);
      nemesis.injectFaults(settings.length(), settings.openingFault());
    } finally {
      clocks.reset();
    }
  }

  /** Runs a round with a custom disturbance, which must not partition the running peers. */
  static RoundReport run(LocalCluster cluster, RoundSettings settings, Runnable trouble) {
    return new HistoryRound(cluster, settings).run(cluster.peers(), trouble, () -> {});
  }

  private RoundReport run(List<Peer> asked, Runnable trouble, Runnable afterwards) {
    var clients = new HistoryClients(asked, collection, settings, history);
    try (clients) {
      attempt(() -> disturb(clients, trouble));
    }
    // Nothing recovers from the loss of a whole shard.
    boolean mayRecover = wrong.stream().noneMatch(one -> one.kind() == Kind.LOST);
    var recovery = mayRecover ? checkRecovery(afterwards) : Duration.ZERO;
    wrong.addAll(clients.violations());
    var contradictions =
        history.contradictions().stream().collect(Collectors.partitioningBy(this::isExcused));
    wrong.addAll(contradictions.getOrDefault(false, List.of()));
    collection.drop();
    counts.addAll(operator.accepted());
    for (var write : history.writes()) {
      counts.add("write_" + write.heard().name().toLowerCase(Locale.ROOT));
    }
    counts.add("read_point", history.reads().size());
    counts.add("read_failed", clients.failedReads());
    counts.add("change_collection", collections.count(Response.Verdict.ACKNOWLEDGED));
    counts.add("clock_jump", clocks.jumps());
    int excused = contradictions.getOrDefault(true, List.of()).size();
    var details = wrong.isEmpty() ? "" : told(clients);
    return new RoundReport(
        settings, nemesis.begun(), counts, nemesis.failovers(), recovery, excused, wrong, details);
  }

  private void disturb(HistoryClients clients, Runnable trouble) {
    if (settings.linearizable()) {
      nemesis.killShardLeader();
    }
    trouble.run();
    Waits.pause(CALM);
    long calm = System.nanoTime();
    cluster.awaitTrue("writes through every peer", () -> clients.allWroteSince(calm));
  }

  /** Checks the settled cluster, and returns how long it took to settle. */
  private Duration checkRecovery(Runnable afterwards) {
    long from = System.nanoTime();
    attempt(this::awaitWell);
    var recovery = Waits.since(from);
    attempt(this::readAll);
    if (settings.linearizable()) {
      // This comes before backups join the reads.
      wrong.addAll(Uncheck.get(() -> Porcupine.check(history)));
    }
    attempt(afterwards);
    attempt(() -> clocks.awaitAgreement(cluster));
    return recovery;
  }

  /**
   * Returns whether a partition permits the violation. A peer may serve stale reads in the first
   * seconds of one. An exact half may do so for longer and, if one replica's acknowledgement is
   * enough, may update points that were deleted elsewhere. For a linearizable collection this
   * excuses only backups, since Porcupine checks the other reads.
   */
  private boolean isExcused(ConsistencyViolation one) {
    return switch (one.kind()) {
      case STALE -> nemesis.wasPartitioned(one.begin(), one.at());
      case OUTDATED ->
          hasHalves && (nemesis.wasPartitioned(one.begin(), one.at()) || isOfHalves(one));
      case MISSED -> nemesis.wasPartitioned(one.begin(), one.at()) || isOfHalves(one);
      case GONE -> isOfHalves(one);
      default -> false;
    };
  }

  private boolean isOfHalves(ConsistencyViolation one) {
    return hasHalves
        && !settings.linearizable()
        && settings.factor() <= 1
        && nemesis.wasPartitioned(one.changed(), one.changed());
  }

  private void attempt(Runnable step) {
    attempt(Kind.NOT_WELL, step);
  }

  /** Records a step's failure as this kind of violation, unless it is a loss. */
  private void attempt(Kind kind, Runnable step) {
    try {
      step.run();
    } catch (AssertionError | IllegalStateException e) {
      boolean isLoss =
          e instanceof Violation violation && violation.kind().equals(Kind.LOST.name());
      wrong.add(ConsistencyViolation.of(isLoss ? Kind.LOST : kind, String.valueOf(e.getMessage())));
    }
  }

  private void awaitWell() {
    for (var peer : cluster.peers()) {
      cluster.awaitTrue("start of " + peer, () -> peer.isRunning() && peer.isReady());
    }
    attempt(() ->
        cluster.await(
            "active replicas", this::layouts, all -> all.stream().allMatch(this::isComplete)));
    attempt(
        Kind.UNEQUAL, () -> cluster.await("equal replicas", collection::digests, this::areEqual));
  }

  private List<Optional<Layout>> layouts() {
    return cluster.peers().stream().map(collection::layout).toList();
  }

  /** Returns whether all replicas are Active. An aborted move may leave one extra replica. */
  private boolean isComplete(Optional<Layout> layout) {
    return layout
        .filter(Layout::isActive)
        .filter(all -> !all.replicas().isEmpty())
        .filter(all ->
            all.byShard().values().stream().allMatch(shard -> shard.size() >= collection.copies()))
        .isPresent();
  }

  private boolean areEqual(Map<Integer, Map<String, String>> digests) {
    var equal =
        Maps.transformValues(
            digests, ofShard -> Set.copyOf(ofShard.values()).size() == 1 ? ofShard.size() : 0);
    return collection.shows(
        cluster.peer(0),
        layout -> equal.equals(Maps.transformValues(layout.byShard(), List::size)));
  }

  private void readAll() {
    for (var peer : cluster.peers()) {
      readLast(peer + ", asked", () -> collection.awaitPoints(peer, POINTS));
      readLast(peer + ", scrolled", () -> cluster.await("scroll", () -> collection.scroll(peer)));
    }
    checkCount();
  }

  private void readLast(String where, Supplier<Map<Long, ExpectedPoint>> read) {
    long begin = System.nanoTime();
    var found = read.get();
    history.add(POINTS, found, begin, System.nanoTime(), true, where);
  }

  /**
   * Checks the point count, because reads by id and scrolls would hide a point that is duplicated
   * in two shards.
   */
  private void checkCount() {
    int found = collection.awaitPoints(cluster.peer(0), POINTS).size();
    var counted = cluster.awaitOk("a count", () -> collection.count(cluster.peer(0)));
    if (counted.path("count").asInt(-1) != found) {
      wrong.add(ConsistencyViolation.of(Kind.UNEQUAL, found + " points are counted as " + counted));
    }
  }

  private String told(HistoryClients clients) {
    var text =
        new StringBuilder(
            "faults:%n%s%nclocks:%n%s%nnot done:%n%s%n"
                .formatted(nemesis.log(), clocks.log(), clients.commonRejections()));
    for (var one : wrong.stream().filter(it -> it.point() >= 0).limit(TOLD).toList()) {
      text.append("---- %s%n%s%n".formatted(one, history.of(one.point(), one.at())));
    }
    return text.toString();
  }
}
