package io.sampo.node.cli;

import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code sampo fork} command, which copies a collection by sharing its files. */
@Command(
    name = "fork",
    description = "Create a writable copy of a collection that shares its files.")
final class ForkCommand extends AdminCommand {
  private static final String IF_UNFINISHED =
      "The fork may continue. Check with 'sampo restore --status'.";

  @Parameters(index = "0", paramLabel = "SOURCE", description = "A collection or alias.")
  private String source = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "The name of the new collection.")
  private String name = "";

  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    var body = Map.of("metadata", Map.of("sampo_fork_of", source));
    operation.follow(
        session,
        "Forking '" + source + "'",
        IF_UNFINISHED,
        restore -> restore.collection().equals(name),
        () -> operation.client(session).put(RestClient.collectionPath(name), body));
    return session.succeed(
        Map.of("source", source, "collection", name),
        "Created '%s' as a fork of '%s'.".formatted(name, source));
  }
}
