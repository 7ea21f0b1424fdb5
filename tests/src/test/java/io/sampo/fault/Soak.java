package io.sampo.fault;

import io.sampo.fault.operator.OperatorRound;
import io.sampo.fault.operator.RoundPlan;
import io.sampo.peers.InternalErrors;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * {@code ./dev faults soak --hours H | --minutes M | --rounds N}: runs {@link OperatorRound}s, each
 * on a cluster of its own, and then {@link HistoryRound}s on one cluster. Each round prints its
 * seed; {@code --seed} with {@code --kind} and {@code --rounds 1} reproduces its random choices.
 */
public final class Soak {
  /** Restart timeout; allows for several JVMs starting at once. */
  private static final Duration RESTART_LIMIT = HistoryRound.HANG_LIMIT;

  private static final int ROUNDS_PER_DRAIN = 5;

  private final SoakOptions options;
  private final List<RoundReport> reports = new ArrayList<>();

  private int prepared;

  private Soak(SoakOptions options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var soak = new Soak(SoakOptions.of(arguments));
    boolean well = soak.run();
    System.exit(well ? 0 : 1);
  }

  private boolean run() throws IOException, InterruptedException {
    var folder = Files.createTempDirectory("sampo-soak");
    System.out.println("files in " + folder);
    options.launcher().ifPresent(path -> System.setProperty("sampo.launcher", path));
    if (!SmallDisk.isPossible()) {
      System.out.println("The faults of disks need root, and are left out.");
    }
    var summary = new ByteArrayOutputStream();
    boolean well = true;
    try (var out = new PrintStream(summary, true, StandardCharsets.UTF_8)) {
      if (options.kinds().contains(SoakOptions.Kind.OPERATOR)) {
        well &= runOperators("Operators", options::operatorRound, folder, out);
      }
      if (options.kinds().contains(SoakOptions.Kind.HEALTH)) {
        well &= runOperators("Health", options::healthRound, folder, out);
      }
      if (options.kinds().contains(SoakOptions.Kind.CALM)) {
        var report = OperatorRound.run(options.calmRound(), folder.resolve("calm"));
        out.printf("# Calm%n%n%s%n%n", report);
        well &= report.isWell();
      }
      if (options.kinds().contains(SoakOptions.Kind.HISTORY)) {
        well &= runHistories(folder, out);
      }
      // The previous release responds with 500 to any outage.
      if (options.launcher().isEmpty()) {
        var internal = InternalErrors.drain();
        internal.forEach(out::println);
        well &= internal.isEmpty();
      }
    }
    summary.writeTo(System.out);
    if (options.report().isPresent()) {
      Files.write(options.report().get(), summary.toByteArray());
    }
    return well;
  }

  private boolean continues(int rounds, long fromNanos) {
    return rounds < options.rounds()
        && System.nanoTime() - fromNanos < options.lengthPerKind().toNanos();
  }

  private boolean runOperators(
      String title, IntFunction<RoundPlan> plans, Path folder, PrintStream summary)
      throws IOException {
    long from = System.nanoTime();
    var failed = new ArrayList<Long>();
    int rounds = 0;
    while (continues(rounds, from)) {
      var plan = plans.apply(rounds++);
      var name = title.toLowerCase(Locale.ROOT) + "-" + plan.seed();
      var report = OperatorRound.run(plan, folder.resolve(name));
      System.out.println(report);
      if (!report.isWell()) {
        failed.add(plan.seed());
      }
    }
    summary.printf(
        "# %s%n%n%d rounds from seed %d in %d minutes; %s.%n%n",
        title,
        rounds,
        options.seed(),
        Duration.ofNanos(System.nanoTime() - from).toMinutes(),
        failed.isEmpty() ? "no violations" : "violations with the seeds " + failed);
    return failed.isEmpty();
  }

  private boolean runHistories(Path folder, PrintStream summary)
      throws IOException, InterruptedException {
    long from = System.nanoTime();
    System.out.println(options);
    if (options.hasLinearizableRounds()) {
      Porcupine.build();
    }

    try (var cluster = LocalCluster.cuttable(folder, options.historyPeers())) {
      for (var peer : cluster.peers()) {
        prepare(peer, folder);
      }
      cluster.peers().forEach(Peer::launch);
      System.out.printf(
          "%d peers agree after %d ms%n",
          options.historyPeers(), cluster.awaitAgreement(RESTART_LIMIT).toMillis());
      while (continues(reports.size(), from)) {
        round(cluster, folder);
      }
    }
    sum(Duration.ofNanos(System.nanoTime() - from), summary);
    return reports.stream().allMatch(RoundReport::isWell);
  }

  private void prepare(Peer peer, Path folder) {
    // Shared, so that backups outlive a drained peer.
    peer.set("storage.snapshots_path", folder.resolve("snapshots").toString());
    peer.set("storage.residency.idle_sec", "1");
    if (prepared++ % 2 == 1) {
      peer.set("storage.residency.max_open_replicas", "2"); // so that busy replicas close too
    }
    if (!options.hasFencing()) {
      peer.addJavaOption(HistoryRound.WITHOUT_FENCING);
    }
    if (options.skewsClocks()) {
      peer.installClock();
    }
    options.disk().ifPresent(peer::installDisk);
  }

  /** In some rounds, adds a new peer and returns the oldest one, which is to be removed. */
  private Optional<Peer> replaced(LocalCluster cluster, Path folder, long seed) {
    if (seed % ROUNDS_PER_DRAIN != 0) {
      return Optional.empty();
    }
    var added = cluster.add();
    prepare(added, folder);
    added.launch();
    cluster.awaitAgreement(RESTART_LIMIT);
    return Optional.of(cluster.peer(0));
  }

  private void round(LocalCluster cluster, Path folder) throws IOException, InterruptedException {
    var settings = options.round(reports.size());
    var report =
        settings.isUnset()
            ? HistoryRound.unset(cluster, settings)
            : HistoryRound.operated(cluster, settings, replaced(cluster, folder, settings.seed()));
    reports.add(report);
    System.out.println(report);
    if (!report.isWell()) {
      keepLogs(cluster, folder.resolve("seed-" + report.settings().seed()));
      restart(cluster);
    }
  }

  private static void keepLogs(LocalCluster cluster, Path folder) throws IOException {
    Files.createDirectories(folder);
    for (var peer : cluster.peers()) {
      Files.writeString(folder.resolve(peer + ".log"), peer.process().output());
    }
    System.out.println("logs in " + folder);
  }

  /** Heals the network and restarts all peers, so that one round cannot affect the next. */
  private static void restart(LocalCluster cluster) {
    cluster.network().heal();
    for (var peer : cluster.peers()) {
      if (peer.process().isAlive()) {
        peer.kill();
      }
      peer.launch();
    }
    cluster.awaitAgreement(RESTART_LIMIT);
  }

  private void sum(Duration spent, PrintStream out) {
    out.println("# Histories under faults");
    out.println();
    out.println("`./dev faults history " + options + "`");
    out.println();
    out.printf(
        "%d rounds in %d minutes on %d peers: %s; %d violations.%n%n",
        reports.size(),
        spent.toMinutes(),
        options.historyPeers(),
        reports.stream()
            .map(RoundReport::counts)
            .reduce(OperationCounts.NONE, OperationCounts::plus),
        total(report -> report.wrong().size()));
    out.println("Faults: " + Nemesis.names(faults()) + ".");
    var commands = new TreeMap<String, Integer>();
    reports.forEach(report ->
        report.commands().forEach((kind, count) -> commands.merge(kind, count, Integer::sum)));
    out.println("Commands: " + commands + ".");
    out.println();
    out.println(
        "| seed | shards | replicas | factor | ordering | linearizable | writes ok | unmet | failed | unknown | violations |");
    out.println("|---|---|---|---|---|---|---|---|---|---|---|");
    for (var report : reports) {
      var settings = report.settings();
      out.printf(
          "| %d | %d | %d | %d | %s | %s | %d | %d | %d | %d | %d |%n",
          settings.seed(),
          settings.shards(),
          settings.copies(),
          settings.factor(),
          settings.ordering(),
          settings.linearizable() ? "yes" : "no",
          report.counts().ok(),
          report.counts().unmet(),
          report.counts().failed(),
          report.counts().unknown(),
          report.wrong().size());
    }
    out.printf("%nTime from a kill until every shard accepted a write:%n%n");
    out.println("- Linearizable, a shard's leader: " + failovers(true, true));
    out.println("- Linearizable, any peer amid other faults: " + failovers(true, false));
    out.println("- Default, any peer amid other faults: " + failovers(false, false));
    slowest()
        .ifPresent(report ->
            out.printf(
                "%nSlowest recovery: %.1f s, seed %d.%n",
                report.recovery().toMillis() / 1e3, report.settings().seed()));
  }

  private String failovers(boolean linearizable, boolean ofLeader) {
    return Failover.summarize(
        reports.stream()
            .filter(report -> report.settings().linearizable() == linearizable)
            .flatMap(report -> report.failovers().stream())
            .filter(failover -> failover.ofLeader() == ofLeader)
            .toList());
  }

  private Optional<RoundReport> slowest() {
    return reports.stream().max(Comparator.comparing(RoundReport::recovery));
  }

  private long total(ToLongFunction<RoundReport> figure) {
    return reports.stream().mapToLong(figure).sum();
  }

  private Map<ClusterFault, Integer> faults() {
    var all = new EnumMap<ClusterFault, Integer>(ClusterFault.class);
    for (var report : reports) {
      report.faults().forEach((fault, count) -> all.merge(fault, count, Integer::sum));
    }
    return all;
  }
}
