package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.TerminalTextFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo slow} command, which lists the slowest requests that a peer has received. */
@Command(
    name = "slow",
    description = "List the slowest requests that a peer received within a day.")
final class SlowCommand extends AdminCommand {
  /** More than the log holds. */
  private static final int ALL = 1000;

  private static final int BODY_WIDTH = 300;

  @Parameters(
      paramLabel = "COLLECTION",
      description = "Names as the requests have them. Default: all")
  private List<String> collections = new ArrayList<>();

  @Option(names = "--limit", paramLabel = "N", description = "The number of requests. Default: 10")
  private int limit = 10;

  @Override
  CommandExitCode run(Session session) {
    if (limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1", "The default is 10.");
    }
    var requests =
        session
            .client()
            .get("/profiler/slow_requests?limit=" + (collections.isEmpty() ? limit : ALL))
            .path("requests")
            .valueStream()
            .filter(request ->
                collections.isEmpty()
                    || collections.contains(request.path("collection_name").asText()))
            .limit(limit)
            .toList();
    session.result(
        requests, requests.stream().flatMap(request -> describe(request).stream()).toList());
    session.note(
        (requests.isEmpty()
                ? "This peer has received no slow request%s. "
                    .formatted(collections.isEmpty() ? "" : " for " + list(collections))
                : "--json adds each one's profile. ")
            + "Each peer keeps its own list; ask another with --url.");
    return CommandExitCode.OK;
  }

  private static List<String> describe(JsonNode request) {
    var lines = new ArrayList<String>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%.3f s  %s on '%s', %s, the slowest at %s",
            request.path("duration").asDouble(),
            request.path("request_name").asText(),
            request.path("collection_name").asText(),
            count(request.path("approx_count").asLong(), "time"),
            request.path("datetime").asText()));
    lines.add(
        "  " + TerminalTextFormatter.shorten(request.path("request_body").toString(), BODY_WIDTH));
    request
        .at("/explain/advice")
        .forEach(advice -> lines.add("  ! " + advice.path("message").asText()));
    return lines;
  }
}
