package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.node.cli.admin.Membership;
import io.sampo.node.cli.admin.Rebalancer;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code sampo rebalance} command, which shows the balancer's plan or carries it out. */
@Command(
    name = "rebalance",
    description = "Show the plan that evens out the peers, or carry it out.")
final class RebalanceCommand extends AdminCommand {
  @Option(names = "--apply", description = "Carry out the plan, and wait until it is done.")
  private boolean apply;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "First set the balancer to on, plan or off, for good.")
  private @Nullable BalanceMode mode;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    var client = session.client();
    var cluster = Membership.read(client);
    if (!cluster.enabled()) {
      throw CommandFailure.failed(
          "A standalone node has nothing to rebalance", "Name a peer of a cluster with --url.");
    }
    if (mode != null) {
      client.put(Rebalancer.PLAN, Map.of("auto", mode.label()));
    }
    var json = client.get(Rebalancer.PLAN);
    var plan = client.bind(json, BalanceReport.class);
    if (!apply) {
      session.result(json, describe(plan));
      if (!plan.awaitedPeers().isEmpty()) {
        session.note(describeWait(plan.awaitedPeers(), cluster) + ".");
      }
      return CommandExitCode.OK;
    } else if (plan.auto() == BalanceMode.OFF) {
      throw CommandFailure.failed("The balancer is off, so it plans nothing", "Add --mode plan.");
    } else if (Rebalancer.waiting(plan) > 0) {
      confirmation.require(session, steps(plan));
    } else if (!plan.awaitedPeers().isEmpty()) {
      confirmation.require(
          session,
          List.of(
              describeWait(plan.awaitedPeers(), cluster) + ".",
              "The steps that are planned within the next seconds are carried out."));
    }
    var outcome =
        operation.await(
            session,
            "Rebalancing",
            "The running step continues. Run the command again for the others.",
            poller -> new Rebalancer(client, poller).run());
    if (!outcome.awaitedPeers().isEmpty()) {
      throw CommandFailure.failed(
          describeWait(outcome.awaitedPeers(), cluster),
          "Run the command again when 'sampo status' shows every peer as up.");
    }
    int steps = outcome.steps();
    return session.succeed(
        Map.of("steps", steps),
        steps == 0
            ? "Nothing is left to do."
            : "Carried out %s. Nothing is left to do.".formatted(count(steps, "step")));
  }

  private static String describeWait(List<Long> peers, Membership cluster) {
    var names =
        peers.stream()
            .map(id -> "peer %d (%s)".formatted(id, cluster.peers().getOrDefault(id, "new")))
            .toList();
    return "Moves wait for %s, which %s down or starting"
        .formatted(list(names), names.size() == 1 ? "is" : "are");
  }

  private static List<String> describe(BalanceReport plan) {
    var lines = new ArrayList<>(steps(plan));
    lines.add(
        "The balancer's mode is '%s', with %s and %s running.%s"
            .formatted(
                plan.auto().label(),
                count(plan.steps().size(), "planned step"),
                count(plan.transfers(), "transfer"),
                Rebalancer.waiting(plan) > 0 ? " --apply carries out the plan." : ""));
    return lines;
  }

  private static List<String> steps(BalanceReport plan) {
    var table = new Table("ACTION", "COLLECTION", "SHARD", "FROM", "TO", "AUTOMATIC", "WHY");
    for (var step : plan.steps()) {
      var cells =
          Stream.of(
              step.action(),
              step.collection(),
              step.shardId(),
              step.peerId() == null ? step.fromPeerId() : step.peerId(),
              step.toPeerId(),
              step.automatic() ? "yes" : "no",
              step.reason());
      table.add(cells.map(cell -> cell == null ? "-" : cell).toArray());
    }
    return table.lines();
  }
}
