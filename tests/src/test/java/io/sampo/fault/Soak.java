package io.sampo.fault;

import com.google.common.collect.TreeMultiset;
import io.sampo.fault.operator.Equipment;
import io.sampo.fault.operator.OperatorRound;
import io.sampo.fault.operator.RoundPlan;
import io.sampo.fault.operator.RoundStep;
import io.sampo.harness.Options;
import io.sampo.harness.Options.Consistency;
import io.sampo.harness.Options.Kind;
import io.sampo.harness.Waits;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;

/**
 * Runs {@link OperatorRound}s, each on a cluster of its own, and then {@link HistoryRound}s on one
 * cluster. Each round prints its seed, with which {@code --seeds 1} reproduces its random choices.
 */
final class Soak {

  private static final int ROUNDS_PER_DRAIN = 5;

  private final Options options;
  private final Path folder;
  private final PrintWriter summary;
  private final List<Kind> kinds;
  private final boolean hasDisks;
  private final Set<ClusterFault> faults;
  private final List<RoundReport> reports = new ArrayList<>();

  private int prepared;

  Soak(Options options, Path folder, PrintWriter summary) {
    this.options = options;
    this.folder = folder;
    this.summary = summary;
    kinds =
        options.kind == Kind.SOAK
            ? List.of(Kind.OPERATOR, Kind.HEALTH, Kind.HISTORY)
            : List.of(options.kind);
    options.requireOmitsOnly(
        options.kind == Kind.HISTORY
            ? List.of("clocks", "disks", "fencing")
            : List.of("clocks", "disks"));
    hasDisks = SmallDisk.isPossible() && !options.omits("disks");
    faults = ClusterFault.named(options.kind == Kind.HISTORY ? options.only : List.of());
    faults.removeIf(fault -> fault.needsDisk() && !hasDisks);
    Options.require(!faults.isEmpty(), "--only leaves no fault; those of disks need root");
  }

  boolean run() {
    options.launcher.ifPresent(path -> System.setProperty("sampo.launcher", path.toString()));
    if (!SmallDisk.isPossible()) {
      System.out.println("The faults of disks need root, and are left out.");
    }
    boolean well = true;
    for (var kind : kinds) {
      summary.printf("# `%s`%n%n", options.commandFor(kind, options.seed()));
      well &= kind == Kind.HISTORY ? runHistories() : runOperators(kind);
    }
    return well;
  }

  private boolean continues(int rounds, long fromNanos) {
    return rounds < options.seeds.orElse(Integer.MAX_VALUE)
        && Waits.since(fromNanos).compareTo(options.length().dividedBy(kinds.size())) < 0;
  }

  private boolean runOperators(Kind kind) {
    long from = System.nanoTime();
    var failed = new ArrayList<Long>();
    int rounds = 0;
    while (continues(rounds, from)) {
      var plan = planOf(kind, options.seed() + rounds++);
      var report = OperatorRound.run(plan, folder.resolve(kind + "-" + plan.seed()));
      System.out.println(report);
      if (!report.isWell()) {
        failed.add(plan.seed());
      }
    }
    summary.printf(
        "%d rounds in %d minutes; %s.%n%n",
        rounds,
        Waits.since(from).toMinutes(),
        failed.isEmpty() ? "no violations" : "violations with the seeds " + failed);
    return failed.isEmpty();
  }

  private RoundPlan planOf(Kind kind, long seed) {
    var steps = options.only.stream().map(RoundStep::parse).toList();
    boolean hasSickPeers =
        kind == Kind.HEALTH || steps.stream().anyMatch(step -> !step.needs().isEmpty());
    var drawn =
        kind == Kind.CALM
            ? RoundPlan.calm(seed, options.length())
            : hasSickPeers ? RoundPlan.ofSickPeers(seed) : RoundPlan.drawn(seed);
    var plan =
        drawn
            .withPeers(options.peers.orElse(drawn.peers()))
            .withSteps(steps.isEmpty() ? drawn.steps() : steps);
    plan = hasDisks ? plan : plan.without(Equipment.DISKS);
    return options.omits("clocks") ? plan.without(Equipment.CLOCKS) : plan;
  }

  private boolean runHistories() {
    long from = System.nanoTime();
    if (hasLinearizableRounds()) {
      Porcupine.build();
    }
    try (var cluster = LocalCluster.cuttable(folder, options.peers())) {
      cluster.peers().forEach(this::prepare);
      cluster.start();
      while (continues(reports.size(), from)) {
        round(cluster, RoundSettings.of(options, options.seed() + reports.size(), faults));
      }
    }
    summarize(Waits.since(from));
    return reports.stream().allMatch(RoundReport::isWell);
  }

  private boolean hasLinearizableRounds() {
    return options.consistency.map(Consistency.LINEARIZABLE::equals).orElse(true);
  }

  private void summarize(Duration spent) {
    var counts = TreeMultiset.<String>create();
    var begun = TreeMultiset.<String>create();
    for (var report : reports) {
      counts.addAll(report.counts());
      begun.addAll(report.faults());
    }
    summary.printf("%d rounds in %d minutes.%n%n", reports.size(), spent.toMinutes());
    summary.printf("Faults: %s%n%nOperations: %s%n%n", begun, counts);
    summary.println("| Round | Operations | Recovery, s | Violations |\n|---|---|---:|---:|");
    reports.forEach(one ->
        summary.printf(
            "| %s | %s | %.1f | %d |%n",
            one.settings(), one.counts(), one.recovery().toMillis() / 1e3, one.wrong().size()));
    summary.printf("%nTime from a kill until every shard accepted a write:%n%n");
    summary.println("- Linearizable, a shard's leader: " + failovers(true, true));
    summary.println("- Linearizable, any peer amid other faults: " + failovers(true, false));
    summary.println("- Default, any peer amid other faults: " + failovers(false, false));
  }

  private void prepare(Peer peer) {
    // Shared, so that backups outlive a drained peer.
    peer.set("storage.snapshots_path", folder.resolve("snapshots").toString());
    peer.set("storage.residency.idle_sec", "1");
    if (prepared++ % 2 == 1) {
      peer.set("storage.residency.max_open_replicas", "2"); // so that busy replicas close too
    }
    if (options.omits("fencing")) {
      peer.addJavaOption(HistoryRound.WITHOUT_FENCING);
    }
    if (hasLinearizableRounds() && !options.omits("clocks")) {
      peer.installClock();
    }
    if (faults.stream().anyMatch(ClusterFault::needsDisk)) {
      peer.installDisk(options.disk.orElse(SmallDisk.DEFAULT_SIZE));
    }
  }

  /** In some rounds, adds a new peer and returns the oldest one, which is to be removed. */
  private Optional<Peer> replaced(LocalCluster cluster, long seed) {
    if (seed % ROUNDS_PER_DRAIN != 0) {
      return Optional.empty();
    }
    var added = cluster.add();
    prepare(added);
    added.launch();
    cluster.awaitAgreement();
    return Optional.of(cluster.peer(0));
  }

  private void round(LocalCluster cluster, RoundSettings settings) {
    if (!reports.isEmpty() && !reports.getLast().isWell()) {
      restart(cluster);
    }
    var report =
        settings.isUnset()
            ? HistoryRound.unset(cluster, settings)
            : HistoryRound.operated(cluster, settings, replaced(cluster, settings.seed()));
    reports.add(report);
    System.out.println(report);
    if (!report.isWell()) {
      Uncheck.run(() -> keepLogs(cluster, folder.resolve("seed-" + settings.seed())));
    }
  }

  /** Restarts and empties the cluster, so that a failed round cannot affect the next. */
  private static void restart(LocalCluster cluster) {
    cluster.peers().forEach(Peer::close);
    cluster.revive();
    cluster.dropCollections();
  }

  private static void keepLogs(LocalCluster cluster, Path folder) throws IOException {
    Files.createDirectories(folder);
    for (var peer : cluster.peers()) {
      Files.writeString(folder.resolve(peer + ".log"), peer.process().output());
    }
    System.out.println("logs in " + folder);
  }

  private String failovers(boolean linearizable, boolean ofLeader) {
    return Failover.summarize(
        reports.stream()
            .filter(report -> report.settings().linearizable() == linearizable)
            .flatMap(report -> report.failovers().stream())
            .filter(failover -> failover.ofLeader() == ofLeader)
            .toList());
  }
}
