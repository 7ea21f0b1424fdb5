package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.number;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.load.LoadPreview;
import io.sampo.node.cli.load.Loader;
import io.sampo.node.cli.load.Pruner;
import io.sampo.node.cli.load.RowCounts;
import io.sampo.node.cli.options.FilterOption;
import io.sampo.node.cli.options.MappingOptions;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.options.ReadingOptions;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import io.sampo.node.cli.terminal.TerminalTextFormatter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo load" command, which writes the rows of files to a collection. */
@Command(name = "load", description = "Load CSV, JSON, Parquet or NumPy files into a collection.")
final class LoadCommand extends ClientCommand {
  private static final String IF_UNFINISHED = "Run the command again to resume.";
  private static final int MAX_LISTED_COLUMNS = 100;
  private static final int SAMPLE_WIDTH = 200;

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Files, also compressed ones, folders, or - for standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--collection",
      required = true,
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "The collection, which is created if it is missing.")
  private String collection = "";

  @Option(names = "--merge", description = "Keep the payload keys of stored points that rows lack.")
  private boolean merge;

  @Option(names = "--prune", description = "Then delete the points that the input lacks.")
  private boolean prune;

  @Mixin private FilterOption filter = new FilterOption();

  @Option(
      names = "--prune-key",
      paramLabel = "KEY",
      description = "Prune this shard key; can be repeated. Default: those of the rows")
  private List<String> pruneKeys = new ArrayList<>();

  @Option(names = "--limit", paramLabel = "N", description = "Load only the first N rows.")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--dry-run", description = "Check all rows and show the plan; change nothing.")
  private boolean dryRun;

  @Option(
      names = "--rejects",
      paramLabel = "FILE",
      description = "Collect bad rows in this file, and load the others.")
  private @Nullable Path rejects;

  @Option(names = "--restart", description = "Has no effect: every load compares all rows.")
  @SuppressWarnings("unused") // accepted for the scripts that pass it
  private boolean restart;

  @Option(names = "--parallel", paramLabel = "N", description = "Batches in flight. Default: 4")
  private int parallel = 4;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @ArgGroup(validate = false, heading = "%nColumns:%n")
  private MappingOptions mapping = new MappingOptions();

  @ArgGroup(validate = false, heading = "%nText files:%n")
  private ReadingOptions reading = new ReadingOptions();

  @Override
  CommandExitCode run(Session session) {
    checkParallel(parallel);
    if (files.stream().filter("-"::equals).count() > 1
        || files.stream().anyMatch(this::isRejectsFile)) {
      throw CommandFailure.usage(
          "Standard input is named twice, or --rejects names an input file",
          "Name each only once.");
    }
    if (limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1", "--dry-run loads nothing.");
    }
    if (prune ? isGiven("--limit") : isGiven("--filter") || isGiven("--prune-key")) {
      throw CommandFailure.usage(
          prune ? "--prune needs the whole input" : "--filter and --prune-key only limit --prune",
          prune ? "Leave out --limit." : "They select no rows. Add --prune, or leave them out.");
    }
    var scope = prune ? new Pruner.Scope(filter.parse(session, collection), pruneKeys) : null;
    if (dryRun && rejects != null) {
      session.warn("a dry run only counts the rows for --rejects");
    }
    var options = mapping.parse(collection, merge);
    var format = reading.parse();
    var temporary = session.temporaryFolder();
    var settings = new Loader.Settings(dryRun, parallel, rejects, limit, scope, temporary);
    return operation.await(
        session,
        "Reading the input",
        IF_UNFINISHED,
        poller -> {
          try (var input =
              Input.open(files, this::isRejectsFile, System.in, temporary, format, session::warn)) {
            var loader =
                new Loader(input, options, settings, session.client(), poller, session::warn);
            return load(loader, session);
          } catch (OutOfMemoryError e) {
            throw CommandFailure.failed(
                "A row, or a page of a Parquet file, is too large for the command's heap",
                "Raise it, as with SAMPO_CLI_OPTS=-Xmx4g. " + IF_UNFINISHED);
          }
        });
  }

  private boolean isRejectsFile(String file) {
    try {
      return rejects != null && Files.isSameFile(rejects, Path.of(file));
    } catch (IOException | InvalidPathException _) {
      return false;
    }
  }

  private CommandExitCode load(Loader loader, Session session) {
    var preview = loader.check();
    if (dryRun) {
      warnIfNotPruned(session, preview.rejected());
      return session.succeed(preview, describe(preview, loader.prunedIds()));
    }
    if (preview.creates()) {
      columns(preview).forEach(session::note);
    }
    var consequences = new ArrayList<>(describePruning(loader.prunedIds()));
    if (loader.mayOverwrite()) {
      consequences.addAll(
          List.of(
              "The rows have no ids, so they replace the points of '%s' with the ids 0 to %s."
                  .formatted(collection, preview.rows() - 1),
              "Points with other ids remain, unless --prune deletes them.",
              "To add them instead, pass --id COLUMN, or --first-id N with an unused range."));
    }
    if (!consequences.isEmpty()) {
      confirmation.require(session, consequences);
    }
    var report = loader.run();
    warnIfNotPruned(session, report.rejected());
    var lines =
        new ArrayList<>(
            List.of("Loaded %s into '%s'.".formatted(count(report.points(), "point"), collection)));
    if (report.points() != report.rows()) {
      lines.add(sum(report.rows(), report.repeated(), report.rejected()));
    }
    if (report.rejected() > 0) {
      lines.add("Rejected %s; see %s.".formatted(count(report.rejected(), "row"), rejects));
    }
    session.result(report, lines);
    if (report.points() == report.rows()) {
      // Scripts expect a single line on standard output then.
      session.note(sum(report.rows(), 0, 0));
    }
    session.note(describe(report.counts()));
    return CommandExitCode.OK;
  }

  private void warnIfNotPruned(Session session, long rejected) {
    if (prune && rejected > 0) {
      session.warn("nothing is pruned, because some rows are rejected");
    }
  }

  private static List<String> describePruning(List<Object> ids) {
    return ids.isEmpty()
        ? List.of()
        : List.of(
            "--prune deletes %s that the input lacks: %s."
                .formatted(count(ids.size(), "point"), list(ids)));
  }

  private static String describe(RowCounts rows) {
    return String.format(
        Locale.ROOT,
        "Rows: %,d new, %,d changed, %,d unchanged, %,d removed.",
        rows.added(),
        rows.changed(),
        rows.unchanged(),
        rows.removed());
  }

  private static String sum(long rows, long repeated, long rejected) {
    return "Read %s = %s + %s + %s."
        .formatted(
            count(rows, "row"),
            count(rows - repeated - rejected, "point"),
            count(repeated, "repeat"),
            count(rejected, "reject"));
  }

  private static List<String> columns(LoadPreview preview) {
    var table = new Table("COLUMN", "TYPE", "USE");
    preview.columns().stream()
        .limit(MAX_LISTED_COLUMNS)
        .forEach(column -> table.add(column.name(), column.type(), column.use()));
    if (preview.columns().size() > MAX_LISTED_COLUMNS) {
      table.add("(" + (preview.columns().size() - MAX_LISTED_COLUMNS) + " more)", "", "");
    }
    return table.lines();
  }

  private static List<String> describe(LoadPreview preview, List<Object> pruned) {
    var lines = new ArrayList<String>();
    lines.add(
        "Would load %s into the %s collection '%s'%s."
            .formatted(
                count(preview.rows() - preview.rejected(), "row"),
                preview.creates() ? "new" : "existing",
                preview.collection(),
                preview.rejected() == 0 ? "" : ", and reject " + number(preview.rejected())));
    if (preview.repeated() + preview.rejected() > 0) {
      lines.add(sum(preview.rows(), preview.repeated(), preview.rejected()));
    }
    lines.add(describe(preview.counts()));
    lines.addAll(describePruning(pruned));
    lines.add("");
    lines.addAll(columns(preview));
    lines.add("");
    for (var point : preview.sample()) {
      lines.add(
          TerminalTextFormatter.shorten(
              point.path("id").asText() + "  " + point.path("payload"), SAMPLE_WIDTH));
    }
    return lines;
  }
}
