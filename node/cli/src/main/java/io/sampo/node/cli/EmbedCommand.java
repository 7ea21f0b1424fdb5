package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;

import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.embed.Backfill;
import io.sampo.node.cli.embed.EmbedOptions;
import io.sampo.node.cli.embed.EmbedReport;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.DistanceNames;
import io.sampo.node.cli.options.FilterOption;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo embed" command, which fills a vector from the texts of a live collection. */
@Command(name = "embed", description = "Add a vector, and fill it from the points' texts.")
final class EmbedCommand extends ClientCommand {
  private static final String IF_UNFINISHED = "Run the command again to resume.";

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection or its alias.")
  private String collection = "";

  @Option(
      names = "--text",
      required = true,
      paramLabel = "KEY",
      split = ",",
      converter = NonEmptyNameConverter.class,
      description = "The payload keys to embed, such as title,page.body.")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--model",
      required = true,
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "The embedding model.")
  private String model = "";

  @Option(
      names = "--vector",
      required = true,
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "The vector, which is added if it is missing.")
  private String vector = "";

  @Option(
      names = "--distance",
      paramLabel = "NAME",
      description = "cosine, dot, euclid or manhattan. Default: cosine")
  private @Nullable String distance;

  @Mixin private FilterOption filter = new FilterOption();

  @Option(
      names = "--keep-hashes",
      description = "Let the next run find the texts that are edited until then.")
  private boolean keepHashes;

  @Option(names = "--parallel", paramLabel = "N", description = "Batches in flight. Default: 4")
  private int parallel = 4;

  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @Override
  CommandExitCode run(Session session) {
    var options = options(session);
    var report =
        operation.await(
            session,
            "Checking the collection and the model",
            IF_UNFINISHED,
            poller -> new Backfill(options, session.client(), poller, session::warn).run());
    session.result(report, describe(report));
    return report.left() == 0 ? CommandExitCode.OK : CommandExitCode.INCOMPLETE;
  }

  private EmbedOptions options(Session session) {
    checkParallel(parallel);
    if (keys.isEmpty()) {
      throw CommandFailure.usage("--text names no key", "Run 'sampo embed --help'.");
    }
    return new EmbedOptions(
        collection,
        TextSource.parse(keys),
        model,
        vector,
        DistanceNames.parse(distance),
        filter.parse(session, collection),
        parallel,
        keepHashes);
  }

  private static List<String> describe(EmbedReport report) {
    var lines = new ArrayList<String>();
    lines.add(
        "Embedded %s into the vector '%s' of '%s'."
            .formatted(count(report.embedded(), "text"), report.vector(), report.collection()));
    if (report.withoutText() > 0) {
      lines.add("Skipped %s without text.".formatted(count(report.withoutText(), "point")));
    }
    if (report.rejected() > 0) {
      lines.add("Rejected %s, such as:".formatted(count(report.rejected(), "point")));
      for (var point : report.examples()) {
        var key = Optional.ofNullable(point.shardKey()).map(name -> " of the shard key " + name);
        lines.add("  %s%s: %s".formatted(point.id(), key.orElse(""), point.reason()));
      }
    }
    if (report.changed() > 0) {
      lines.add(
          "Left %s that changed in the last pass.".formatted(count(report.changed(), "point")));
    }
    if (!report.settled()) {
      lines.add("Clients still write texts. Run the command again once they write the vector too.");
    }
    if (report.hashVector() != null) {
      lines.add(
          "Kept the vector '%s', by which the next run finds edited texts."
              .formatted(report.hashVector()));
    }
    return lines;
  }
}
