package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import io.sampo.node.cli.admin.ClusterInspector;
import io.sampo.node.cli.admin.ClusterReport;
import io.sampo.node.cli.admin.PeerDrainClient;
import io.sampo.node.cli.admin.PeerDrainPreflightCheck;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo drain} command, which moves all replicas off a peer and removes it. */
@Command(
    name = "drain",
    description = "Move all replicas off a peer and remove it from the cluster.")
final class DrainCommand extends AdminCommand {
  private static final String IF_UNFINISHED =
      "A started drain continues. Run the command again to wait for it, or add --cancel.";
  private static final String IF_STRANDED =
      "Restart the peer. If its data is lost, run 'sampo promote-replica' where 'sampo status' offers it. Otherwise delete these collections, drain it, and restore them from a backup.";

  @Parameters(paramLabel = "PEER", description = "The peer's id, URI or host name.")
  private String name = "";

  @Option(names = "--cancel", description = "Stop the drain and keep the peer.")
  private boolean cancel;

  @Option(names = "--no-wait", description = "Return once the drain has started.")
  private boolean noWait;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  private record Result(long peerId, String state) {}

  @Override
  CommandExitCode run(Session session) {
    var cluster = ClusterInspector.inspect(session.client(), List.of());
    var peer = find(cluster.peers());
    if (cancel) {
      warnUnused(session, "with --cancel", "--no-wait");
      return cancel(session, peer);
    }
    var check = new PeerDrainPreflightCheck(cluster, peer);
    if (!peer.draining()) {
      requireSafe(check);
      confirmation.require(session, consequences(check));
    } else if (!check.stranded().isEmpty()) {
      // The running drain still ends if the peer returns, so the command waits for it.
      session.warn(describeStranded(check));
      session.warn(IF_STRANDED);
    }
    long id = peer.id();
    boolean removed =
        operation.await(
            session,
            "Draining peer " + id,
            IF_UNFINISHED,
            poller -> drain(new PeerDrainClient(session.client(), poller), id));
    return removed
        ? session.succeed(
            new Result(id, "removed"), "Peer " + id + " has left the cluster and can be shut down.")
        : session.succeed(
            new Result(id, "draining"),
            "Peer " + id + " is draining. 'sampo status' shows the progress.");
  }

  private boolean drain(PeerDrainClient drain, long peer) {
    if (noWait) {
      return drain.start(peer);
    }
    drain.run(peer);
    return true;
  }

  private CommandExitCode cancel(Session session, ClusterReport.Peer peer) {
    var result = new Result(peer.id(), "member");
    if (!peer.draining()) {
      return session.succeed(result, "Peer " + peer.id() + " is not draining.");
    }
    boolean member =
        operation.await(
            session,
            "Cancelling the drain",
            "The drain may still be running. Run the command again.",
            poller -> new PeerDrainClient(session.client(), poller).cancel(peer.id()));
    if (!member) {
      throw CommandFailure.failed(
          "Peer " + peer.id() + " has already left the cluster",
          "Restart it with --bootstrap to join again.");
    }
    return session.succeed(
        result, "Peer " + peer.id() + " stays in the cluster with its remaining replicas.");
  }

  private ClusterReport.Peer find(List<ClusterReport.Peer> peers) {
    if (peers.isEmpty()) {
      throw CommandFailure.failed(
          "The server is a standalone node", "Name a peer of a cluster with --url.");
    }
    var matches = peers.stream().filter(this::isNamed).toList();
    if (matches.size() != 1) {
      throw CommandFailure.failed(
          "%s matches '%s'".formatted(matches.isEmpty() ? "No peer" : "More than one peer", name),
          "Use an id or a URI from 'sampo status'.");
    }
    return matches.getFirst();
  }

  /**
   * Returns true if the command's argument identifies the peer. A number is compared with the peer
   * id. Other text is compared with the peer's URI and with the leading labels of its host name,
   * such as a pod name.
   */
  private boolean isNamed(ClusterReport.Peer peer) {
    if (name.matches("\\d+")) {
      return name.equals(Long.toString(peer.id()));
    }
    var prefix = Pattern.quote(name.replaceFirst("/$", ""));
    return peer.uri().matches("(https?://)?" + prefix + "(\\.[a-zA-Z][\\w.-]*)?(:\\d+)?");
  }

  private static void requireSafe(PeerDrainPreflightCheck check) {
    if (check.remaining().isEmpty()) {
      throw CommandFailure.failed("No other peer would remain in the cluster", "Add a peer first.");
    }
    if (!check.keepsQuorum()) {
      throw CommandFailure.failed(
          "Too many peers are down: a majority must be up before and after the removal",
          "Restart the peers that 'sampo status' shows as down, or drain those first.");
    }
    if (!check.stranded().isEmpty()) {
      throw CommandFailure.failed(describeStranded(check), IF_STRANDED);
    }
  }

  private static String describeStranded(PeerDrainPreflightCheck check) {
    return "The peer is down and has the only copy of shards of: " + list(check.stranded());
  }

  private static List<String> consequences(PeerDrainPreflightCheck check) {
    var peer = check.peer();
    var lines = new ArrayList<String>();
    lines.add(
        "Peer %s (%s) will give up %s and leave the cluster."
            .formatted(peer.id(), peer.uri(), count(peer.replicas(), "replica")));
    lines.add(
        peer.up()
            ? "Another peer takes over the backups, archives and snapshots on its disk."
            : "It is down, so the backups, archives and snapshots that are only on its disk will be lost.");
    lines.add("Deleted collections and keys with a shard only on it can no longer be restored.");
    if (!check.losingReplicas().isEmpty()) {
      lines.add(
          "With %s left, these collections will have fewer replicas: %s"
              .formatted(count(check.remaining().size(), "peer"), list(check.losingReplicas())));
    }
    return lines;
  }
}
