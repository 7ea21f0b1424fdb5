package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;

import io.sampo.node.cli.export.ExportFile;
import io.sampo.node.cli.export.Exporter;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.options.FilterOption;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo export" command, which writes a collection's points to a file. */
@Command(name = "export", description = "Write a collection to a Parquet or JSON Lines file.")
final class ExportCommand extends ClientCommand {
  private static final String IF_UNFINISHED = "Run the command again to start over.";

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection to read.")
  private String collection = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A .parquet, .jsonl or .jsonl.gz file, or - for standard output.")
  private String file = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "parquet or jsonl. Default: by the file's name")
  private Exporter.@Nullable Format format;

  @Mixin private FilterOption filter = new FilterOption();

  @Option(
      names = "--shard-key",
      paramLabel = "KEY",
      description = "Only this shard key. Repeat it for several.")
  private List<String> shardKeys = new ArrayList<>();

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  private record Result(String collection, String file, long points) {}

  @Override
  CommandExitCode run(Session session) {
    var chosen =
        Optional.ofNullable(format)
            .or(() -> ExportFile.formatOf(file))
            .orElseThrow(() ->
                CommandFailure.usage(
                    "The name '" + file + "' does not tell the format",
                    "End it with .parquet, .jsonl or .jsonl.gz, or pass --format."));
    var condition = filter.parse(session, collection);
    boolean toOutput = file.equals("-");
    if (toOutput && session.json()) {
      throw CommandFailure.usage(
          "--json needs standard output, which the export takes", "Leave it out, or name a file.");
    }
    if (!toOutput && new File(file).isFile()) {
      confirmation.require(session, List.of("The export replaces the file " + file + "."));
    }
    long points =
        operation.await(
            session,
            "Exporting '" + collection + "'",
            IF_UNFINISHED,
            poller -> {
              try {
                return ExportFile.write(
                    new Exporter(session.client(), poller, collection, condition, shardKeys),
                    chosen,
                    file);

              } catch (OutOfMemoryError e) {
                throw CommandFailure.failed(
                    "The points are too large for the command's heap",
                    "Raise it, as with SAMPO_CLI_OPTS=-Xmx4g.");
              }
            });
    var line = "Exported " + count(points, "point");
    if (toOutput) {
      session.note(line + ".");
      return CommandExitCode.OK;
    }
    return session.succeed(new Result(collection, file, points), line + " to " + file + ".");
  }
}
