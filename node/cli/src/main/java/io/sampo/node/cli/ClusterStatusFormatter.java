package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.number;

import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.node.cli.admin.ClusterReport;
import io.sampo.node.cli.admin.StandbyReport;
import io.sampo.node.cli.terminal.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lays out a cluster report as text. Empty sections are left out. */
record ClusterStatusFormatter(ClusterReport report) {
  private static final String NONE = "-";

  private record ReplicaKey(String collection, int shard, long peer) {}

  List<String> lines() {
    return lines(List.of());
  }

  List<String> linesWithReplicas(ClusterOverview overview) {
    return lines(replicas(closedReplicas(overview)));
  }

  /** Returns the replicas that have closed their files because they are idle. */
  private static Set<ReplicaKey> closedReplicas(ClusterOverview overview) {
    var closed = new HashSet<ReplicaKey>();
    for (var collection : overview.collections()) {
      for (var shard : collection.shards()) {
        for (var replica : shard.replicas()) {
          if (replica.closed()) {
            closed.add(new ReplicaKey(collection.name(), shard.shardId(), replica.peerId()));
          }
        }
      }
    }
    return closed;
  }

  private List<String> lines(List<String> replicas) {
    var lines = new ArrayList<>(List.of(headline()));

    for (var section :
        List.of(
            peers(), collections(), replicas, standby(), archives(), operations(), problems())) {
      if (!section.isEmpty()) {
        lines.add("");
        lines.addAll(section);
      }
    }
    return lines;
  }

  private String headline() {
    var collections = count(report.collections().size(), "collection");
    if (report.peers().isEmpty()) {
      return "Standalone node is %s: %s".formatted(report.health().label(), collections);
    }
    return "Cluster is %s: %s of %s up, %s"
        .formatted(
            report.health().label(),
            report.peers().stream().filter(ClusterReport.Peer::ready).count(),
            count(report.peers().size(), "peer"),
            collections);
  }

  private List<String> peers() {
    var table = new Table("PEER", "URI", "STATE", "ROLE", "REPLICAS").alignRight("REPLICAS");
    for (var peer : report.peers()) {
      var state = peer.state() + (peer.draining() ? ",draining" : "");
      table.add(
          peer.id(),
          peer.uri(),
          state,
          peer.voter() ? Objects.requireNonNullElse(peer.role(), NONE) : "learner",
          peer.replicas());
    }
    var lines = new ArrayList<>(table.lines());
    for (var peer : report.peers()) {
      var listener = peer.listener();
      if (listener != null) {
        lines.add("Peer %s is a listener%s.".formatted(peer.id(), behind(listener)));
      }
    }
    return lines;
  }

  private static String behind(ClusterReport.Listener listener) {
    var lag = listener.lagOperations();
    return lag == null ? "" : ", " + count(lag, "operation") + " behind";
  }

  private List<String> collections() {
    var table =
        new Table("COLLECTION", "HEALTH", "POINTS", "SHARDS", "ACTIVE REPLICAS")
            .alignRight("POINTS", "SHARDS", "ACTIVE REPLICAS");
    for (var collection : report.collections()) {
      table.add(
          collection.name(),
          collection.health().label(),
          collection.points() == null ? NONE : number(collection.points()),
          collection.layout().shardCount(),
          collection.activeReplicas()
              + "/"
              + collection.layout().replicas().stream()
                  .filter(replica -> !replica.state().equals("Listener"))
                  .count());
    }
    return table.lines();
  }

  private List<String> replicas(Set<ReplicaKey> closed) {
    var notes =
        report.peers().stream()
            .filter(peer -> !peer.up())
            .collect(
                Collectors.toMap(ClusterReport.Peer::id, peer -> " (peer " + peer.state() + ")"));
    var table = new Table("COLLECTION", "SHARD", "KEY", "PEER", "STATE").alignRight("SHARD");
    for (var collection : report.collections()) {
      for (var replica : collection.layout().replicas()) {
        var key = new ReplicaKey(collection.name(), replica.shardId(), replica.peerId());
        table.add(
            collection.name(),
            replica.shardId(),
            replica.shardKey().isMissingNode() ? NONE : replica.shardKey(),
            replica.peerId(),
            replica.state()
                + notes.getOrDefault(replica.peerId(), "")
                + (closed.contains(key) ? " (closed)" : ""));
      }
    }
    return table.lines();
  }

  private List<String> standby() {
    var standby = report.standby();
    if (standby == null) {
      return List.of();
    }
    var lines = new ArrayList<String>();
    lines.add(
        (standby.switching() ? "Switching roles with '%s'" : "Standby of '%s'")
            .formatted(standby.remote()));
    lines.addAll(standbyTable(standby));
    // Those with a remedy are among the problems.
    standby.differences().stream()
        .filter(difference -> difference.remedy() == null)
        .forEach(difference -> lines.add(difference.description() + "."));
    return lines;
  }

  static List<String> standbyTable(StandbyReport standby) {
    var table = new Table("COLLECTION", "STATE", "LAG").alignRight("LAG");
    standby
        .collections()
        .forEach(copy -> table.add(copy.name(), copy.state(), seconds(copy.lagSec())));
    return table.lines();
  }

  private List<String> archives() {
    var table = new Table("COLLECTION", "ARCHIVE AGE").alignRight("ARCHIVE AGE");
    report
        .archives()
        .forEach(archive -> table.add(archive.collection(), seconds(archive.ageSec())));
    return table.lines();
  }

  private static String seconds(@Nullable Double time) {
    return time == null ? NONE : String.format(Locale.ROOT, "%,.1f s", time);
  }

  private List<String> operations() {
    var lines = new ArrayList<String>();
    for (var collection : report.collections()) {
      var resharding = collection.layout().resharding();
      if (resharding != null) {
        var ids = resharding.shardIds();
        lines.add(
            "Resharding '%s': %s %s"
                .formatted(
                    collection.name(),
                    resharding.addsShard() ? "adding" : "removing",
                    ids.size() == 1 ? "shard " + ids.getFirst() : ids.size() + " shards"));
      }
      for (var transfer : collection.layout().transfers()) {
        lines.add(
            "Transferring shard %s of '%s' from %s to %s"
                .formatted(transfer.shardId(), collection.name(), transfer.from(), transfer.to()));
        if (!transfer.progress().isEmpty()) {
          lines.add("  " + transfer.progress());
        }
      }
    }
    return lines;
  }

  /**
   * Formats the problems as lines of text. Problems with the same advice are grouped, so that the
   * advice is printed only once.
   */
  private List<String> problems() {
    var byAdvice =
        report.problems().stream()
            .collect(
                Collectors.groupingBy(
                    ClusterReport.Problem::advice, LinkedHashMap::new, Collectors.toList()));
    var lines = new ArrayList<String>();
    byAdvice.forEach((advice, problems) -> {
      problems.forEach(problem -> lines.add("! " + problem.description() + "."));
      lines.add("  " + advice + ".");
    });
    return lines;
  }
}
