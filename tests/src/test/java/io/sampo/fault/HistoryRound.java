package io.sampo.fault;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.CollectionWriters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * One round of a consistency test: clients write to a collection while faults are injected.
 * Afterwards all replicas must recover, converge and be consistent with the recorded history.
 */
final class HistoryRound {
  /**
   * Limits every wait. Only a hang reaches it, so verdicts do not depend on the machine's speed.
   */
  static final Duration HANG_LIMIT = Duration.ofMinutes(5);

  /** The JVM option with which peers ignore epochs and do not confirm reads. */
  static final String WITHOUT_FENCING = "-Dsampo.fencing=false";

  private static final List<Long> POINTS =
      LongStream.rangeClosed(1, Workload.POINTS).boxed().toList();
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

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
  private final History history;
  private final long earlierEvictions;
  private final boolean hasHalves;
  private final List<ConsistencyViolation> wrong = new ArrayList<>();
  private final CollectionLedger collections = new CollectionLedger();
  private int restored;
  private int forks;
  private int moments;
  private Map<String, Integer> changeCounts = Map.of();

  /** The action that runs while the clients are active. */
  interface Step {
    void run() throws InterruptedException;
  }

  private HistoryRound(LocalCluster cluster, RoundSettings settings, History history) {
    this.cluster = cluster;
    this.settings = settings;
    this.history = history;
    this.earlierEvictions = countEvictions();
    this.hasHalves = cluster.peers().size() % 2 == 0;
    this.collection =
        settings.isUnset()
            ? ReplicatedCollection.createUnset(cluster)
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
  static RoundReport run(LocalCluster cluster, RoundSettings settings) throws InterruptedException {
    var round = new HistoryRound(cluster, settings, new History());
    return round.run(cluster.peers(), round::injectFaults, () -> {});
  }

  /** Runs a round without any setting, in which clients also compete for {@link Claims}. */
  static RoundReport unset(LocalCluster cluster, RoundSettings settings)
      throws InterruptedException {
    var round = new HistoryRound(cluster, settings, new History());
    var claims = new Claims(cluster, settings.seed());
    return round.run(
        cluster.peers(),
        () -> {
          try (claims) {
            claims.start();
            round.injectFaults();
          }
        },
        () -> {
          round.wrong.addAll(claims.check());
          round.changeCounts = Map.of("won_claim", claims.won());
        });
  }

  /**
   * Runs a round while a {@link RandomOperator} moves replicas and reshards, a schedule makes
   * backups, consumers read the {@link RoundChanges}, an {@link IdleTenant} is forked, and a client
   * creates and deletes other collections.
   *
   * @param leaving a peer that is drained and removed during the round
   */
  static RoundReport operated(LocalCluster cluster, RoundSettings settings, Optional<Peer> leaving)
      throws InterruptedException {
    var round = new HistoryRound(cluster, settings, new History());
    var staying = new ArrayList<>(cluster.peers());
    leaving.ifPresent(staying::remove);
    leaving.ifPresent(round.operator::planDrain);
    var changes = RoundChanges.enable(round.collection, staying, settings.seed());
    var backups = new RoundBackups(round.collection);
    round.attempt(backups::schedule);
    var moments = new RoundMoments(round.collection, settings.seed());
    round.attempt(moments::begin);
    var tenant = IdleTenant.create(cluster, staying, settings.seed());
    return round.run(
        staying,
        () -> round.operate(backups, tenant, changes),
        () -> {
          round.checkCollections();
          round.checkChanges(changes, leaving.isPresent());
          round.moments =
              moments.restore(
                  round.history, POINTS, round.clocks.jumps() == 0, leaving.isPresent());
          round.restoreEach(backups);
          round.forks = tenant.check();
        });
  }

  /**
   * Restores each backup, and adds its points to the history as a read at the time of the backup.
   * If clocks were skewed, that time is unknown.
   */
  private void restoreEach(RoundBackups backups) {
    boolean timed = clocks.jumps() == 0;
    for (var backup : backups.finish()) {
      var asked = cluster.peer(restored % cluster.peers().size());
      backups.restore(backup, asked);
      awaitWell();
      var found = cluster.await("restored points", HANG_LIMIT, () -> read(asked, POINTS));
      for (long point : POINTS) {
        history.add(
            new RecordedRead(
                point,
                Optional.ofNullable(found.get(point)),
                timed ? backup.begin() : Long.MIN_VALUE,
                timed ? backup.end() : System.nanoTime(),
                false,
                "backup " + backup.name()));
      }
      checkCount(POINTS);
      backups.delete(backup);
      restored++;
    }
  }

  /** Compares the collections on all peers with the acknowledged changes, and deletes them. */
  private void checkCollections() {
    cluster.awaitHealth(HANG_LIMIT);
    collections
        .settle(cluster.awaitSameCollections())
        .forEach(text -> wrong.add(ConsistencyViolation.of(Kind.METADATA, text)));
    for (var name : collections.present()) {
      cluster.awaitTrue(
          "deletion of " + name,
          HANG_LIMIT,
          () -> cluster.peer(0).drop(name, METADATA_LIMIT).isOk());
    }
  }

  private void checkChanges(RoundChanges changes, boolean hasDrained) {
    // A full disk evicts changes from a WAL. The archive then has them, unless a step of the clock
    // has ended its range.
    boolean hasEvicted = countEvictions() > earlierEvictions;
    wrong.addAll(changes.check(history, hasDrained || (hasEvicted && clocks.jumps() > 0)));
    changeCounts = changes.counts();
  }

  private long countEvictions() {
    return cluster.peers().stream()
        .flatMap(peer -> peer.process().output().lines())
        .filter(line -> line.contains(EVICTION))
        .count();
  }

  private void operate(RoundBackups backups, IdleTenant tenant, RoundChanges changes)
      throws InterruptedException {
    try (changes;
        operator;
        tenant;
        var _ = CollectionWriters.start(cluster, collections, 1, METADATA_LIMIT, METADATA_PAUSE)) {
      changes.start();
      operator.start();
      tenant.start();
      injectFaults();
    }
    backups.suspend();
    operator.awaitDrain();
  }

  private void injectFaults() throws InterruptedException {
    try (clocks) {
      clocks.start();
      nemesis.injectFaults(settings.length(), settings.openingFault());
    }
  }

  /**
   * Runs a round with peers of release 0.2 and a custom disturbance, which must not partition the
   * running peers.
   */
  static RoundReport run(LocalCluster cluster, RoundSettings settings, Step trouble)
      throws InterruptedException {
    return new HistoryRound(cluster, settings, History.ofRelease02())
        .run(cluster.peers(), trouble, () -> {});
  }

  private RoundReport run(List<Peer> asked, Step trouble, Step afterwards)
      throws InterruptedException {
    var clients = HistoryClients.start(asked, collection.name(), settings, history);
    try (clients) {
      attempt(() -> {
        if (settings.linearizable()) {
          nemesis.killShardLeader();
        }
        trouble.run();
        TimeUnit.NANOSECONDS.sleep(CALM.toNanos());
        long calm = System.nanoTime();
        cluster.awaitTrue(
            "writes through every peer", HANG_LIMIT, () -> clients.allWroteSince(calm));
      });
    }
    var from = System.nanoTime();
    attempt(this::awaitWell);
    var recovery = Duration.ofNanos(System.nanoTime() - from);
    attempt(this::readAll);
    wrong.addAll(clients.violations());
    if (settings.linearizable()) {
      wrong.addAll(Porcupine.check(history)); // before backups join the reads
    }
    attempt(afterwards);
    attempt(() -> clocks.awaitAgreement(cluster));
    var commands = new TreeMap<>(operator.accepted());
    commands.putAll(changeCounts);
    int changed = collections.count(RequestOutcome.Verdict.ACKNOWLEDGED);
    if (changed > 0) {
      commands.put("change_collection", changed);
    }
    if (restored > 0) {
      commands.put("restore_backup", restored);
    }
    if (moments > 0) {
      commands.put(clocks.jumps() == 0 ? "restore_moment" : "restore_untimed_moment", moments);
    }
    if (forks > 0) {
      commands.put("fork", forks);
    }
    if (clocks.jumps() > 0) {
      commands.put("clock_jump", clocks.jumps());
    }
    var contradictions = history.contradictions();
    var excused = contradictions.stream().filter(this::isExcused).toList();
    contradictions.stream().filter(one -> !isExcused(one)).forEach(wrong::add);
    collection.drop();
    return new RoundReport(
        settings,
        nemesis.begun(),
        commands,
        OperationCounts.of(history, clients.failedReads()),
        nemesis.failovers(),
        recovery,
        excused.size(),
        wrong,
        wrong.isEmpty() ? "" : told(clients));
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
      case LOST,
          SECOND_WINNER,
          BACK,
          MADE_UP,
          TORN,
          NOT_LINEARIZABLE,
          REGRESSED,
          GAP,
          UNCHECKED,
          OTHER_RESULT,
          UNEQUAL,
          METADATA,
          NOT_WELL ->
          false;
    };
  }

  private boolean isOfHalves(ConsistencyViolation one) {
    return hasHalves
        && !settings.linearizable()
        && settings.factor() <= 1
        && nemesis.wasPartitioned(one.changed(), one.changed());
  }

  private void attempt(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (AssertionError | IllegalStateException e) {
      wrong.add(ConsistencyViolation.of(Kind.NOT_WELL, String.valueOf(e.getMessage())));
    }
  }

  private void awaitWell() {
    cluster.awaitTrue(
        "started peers",
        HANG_LIMIT,
        () -> cluster.peers().stream().allMatch(peer -> peer.isRunning() && peer.isReady()));
    awaitTold(
        Kind.NOT_WELL,
        "active replicas",
        HANG_LIMIT,
        () -> cluster.peers().stream().allMatch(this::seesAllActive),
        this::states);
    awaitTold(
        Kind.UNEQUAL,
        "equal replicas",
        HANG_LIMIT,
        this::areEqual,
        () -> collection.digests().toString());
  }

  /**
   * Returns whether the peer sees all replicas as Active. An aborted move may leave one extra
   * replica.
   */
  private boolean seesAllActive(Peer peer) {
    return collection
        .states(peer)
        .filter(ReplicaStates::areActive)
        .filter(states -> Collections.min(states.copies().values()) >= collection.copies())
        .isPresent();
  }

  private boolean areEqual() {
    var equal = new HashMap<Integer, Long>();
    collection
        .digests()
        .forEach((shard, digests) ->
            equal.put(shard, Set.copyOf(digests.values()).size() == 1 ? digests.size() : 0L));
    return collection
        .states(cluster.peer(0))
        .filter(states -> states.copies().equals(equal))
        .isPresent();
  }

  private void awaitTold(
      Kind kind, String what, Duration limit, BooleanSupplier condition, Supplier<String> more) {
    try {
      cluster.awaitTrue(what, limit, condition);
    } catch (AssertionError e) {
      wrong.add(
          ConsistencyViolation.of(kind, "no %s after %s%n%s".formatted(what, limit, more.get())));
    }
  }

  private String states() {
    var lines = new ArrayList<String>();
    cluster.peers().forEach(peer -> lines.add(peer + ": " + collection.states(peer)));
    return String.join("\n", lines);
  }

  private void readAll() {

    for (var peer : cluster.peers()) {
      last(peer, "asked", POINTS, () -> read(peer, POINTS));
      last(
          peer,
          "scrolled",
          POINTS,
          () -> PointReads.scrolled(peer.process().url(), collection.name(), READ_LIMIT));
    }
    checkCount(POINTS);
  }

  /**
   * Checks the point count, because reads by id and scrolls would hide a point that is duplicated
   * in two shards.
   */
  private void checkCount(List<Long> points) {
    int found = cluster.await("points", HANG_LIMIT, () -> read(cluster.peer(0), points)).size();
    var counted =
        cluster.await(
            "a count",
            HANG_LIMIT,
            () -> Optional.of(collection.count(cluster.peer(0))).filter(RequestOutcome::isOk));
    if (!(counted instanceof RequestOutcome.Responded given)
        || given.result().path("count").asInt(-1) != found) {
      wrong.add(
          ConsistencyViolation.of(
              Kind.UNEQUAL, "%d points are counted as %s".formatted(found, counted)));
    }
  }

  private Optional<Map<Long, ExpectedPoint>> read(Peer peer, List<Long> points) {
    return PointReads.of(peer.process().url(), collection.name(), points, READ_LIMIT);
  }

  private void last(
      Peer peer, String how, List<Long> points, Supplier<Optional<Map<Long, ExpectedPoint>>> read) {
    long begin = System.nanoTime();
    var found = cluster.await("answer of " + peer, HANG_LIMIT, read);
    long end = System.nanoTime();
    points.forEach(point ->
        history.add(
            new RecordedRead(
                point,
                Optional.ofNullable(found.get(point)),
                begin,
                end,
                true,
                peer + ", " + how)));
  }

  private String told(HistoryClients clients) {
    var text = new StringBuilder();
    text.append("faults:\n").append(nemesis.log()).append('\n');
    text.append("clocks:\n").append(clocks.log()).append('\n');
    text.append("not done:\n").append(clients.commonRejections()).append('\n');
    wrong.stream()
        .filter(one -> one.point() >= 0)
        .limit(TOLD)
        .forEach(one ->
            text.append("---- ")
                .append(one)
                .append('\n')
                .append(history.of(one.point(), one.at()))
                .append('\n'));
    return text.toString();
  }
}
