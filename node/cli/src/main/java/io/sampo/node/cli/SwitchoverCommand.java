package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code sampo switchover} command, which swaps the roles of a standby and its source. */
@Command(
    name = "switchover",
    description = "Swap the roles of this standby and its source, losing nothing.")
final class SwitchoverCommand extends AdminCommand {
  /** Longer than the server takes to finish or abort a switchover. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @Mixin private Confirmation confirmation = new Confirmation();

  private record Result(String standby) {}

  @Override
  CommandExitCode run(Session session) {
    var remote = PromoteCommand.requireStandby(session).remote();
    confirmation.require(
        session,
        List.of(
            "'%s' will reject writes from now on, and this cluster will accept them."
                .formatted(remote)));
    try {
      session.client().withTimeout(TIMEOUT).post("/standby/switchover", Map.of());
    } catch (AdminException e) {
      throw e.toFailure(
          "The clusters finish or abort it by themselves. 'sampo status' shows their roles.");
    }
    return session.succeed(
        new Result(remote),
        "This cluster is the primary now, and '%s' its standby.".formatted(remote));
  }
}
