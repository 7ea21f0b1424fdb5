package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.number;

import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.importer.FileImportSource;
import io.sampo.node.cli.importer.ImportException;
import io.sampo.node.cli.importer.ImportException.Side;
import io.sampo.node.cli.importer.ImportPlan;
import io.sampo.node.cli.importer.ImportReport;
import io.sampo.node.cli.importer.ImportRestClient;
import io.sampo.node.cli.importer.ImportSource;
import io.sampo.node.cli.importer.Importer;
import io.sampo.node.cli.options.ImportSourceOptions;
import io.sampo.node.cli.options.NonEmptyNameConverter;
import io.sampo.node.cli.session.Confirmation;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo import" command, which copies collections from a server or from files. */
@Command(
    name = "import",
    description = "Copy collections from a server, snapshot or Qdrant folder.")
final class ImportCommand extends ClientCommand {
  private static final String IF_UNFINISHED = "Run the command again to resume.";

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description =
          "The REST address of Qdrant or Sampo, a snapshot, the storage folder of a stopped Qdrant, or a folder in a peer's orphans/. It is only read; the target is --url.")
  private String source = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COLLECTION",
      description = "Collections to copy. Default: all")
  private List<String> collections = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      converter = NonEmptyNameConverter.class,
      description = "Another name for a single collection.")
  private @Nullable String newName;

  @Option(names = "--verify", description = "Only compare, and change nothing.")
  private boolean verify;

  @Option(
      names = "--passes",
      paramLabel = "N",
      description = "Passes that may copy changes. Default: 2")
  private int passes = 2;

  @Option(names = "--parallel", paramLabel = "N", description = "Batches in flight. Default: 4")
  private int parallel = 4;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "Read consistency on a source server: a number of replicas, majority, quorum or all. Default: 1")
  private @Nullable String consistency;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private LongOperationRunner operation = new LongOperationRunner();

  @ArgGroup(validate = false, heading = "%nConnection to the source:%n")
  private ImportSourceOptions sourceOptions = new ImportSourceOptions();

  @Override
  CommandExitCode run(Session session) {
    if (passes < 1) {
      throw CommandFailure.usage("--passes must be at least 1", "--verify only compares.");
    }
    checkParallel(parallel);
    if (consistency != null && !consistency.matches("[1-9]\\d{0,8}|majority|quorum|all")) {
      throw CommandFailure.usage(
          "--consistency must be a positive number, majority, quorum or all", "The default is 1.");
    }
    if (consistency != null && !isFromServer()) {
      throw CommandFailure.usage(
          "--consistency needs a server as SOURCE",
          "Snapshots and folders hold one replica of a shard.");
    }
    if (verify) {
      warnUnused(session, "with --verify", "--passes");
    }
    if (!isFromServer()) {
      warnUnused(
          session,
          "unless SOURCE is a server",
          "--source-api-key",
          "--source-api-key-file",
          "--source-ca-cert",
          "--source-client-cert",
          "--source-client-key");
    }
    var report =
        operation.await(
            session,
            "Reading the source",
            IF_UNFINISHED,
            poller -> {
              try {
                return openAndImport(session, poller);
              } catch (ImportException e) {
                throw e.toFailure(IF_UNFINISHED);
              } catch (OutOfMemoryError e) {
                throw CommandFailure.failed(
                    "The points are too large for the command's heap",
                    "Raise it, as with SAMPO_CLI_OPTS=-Xmx2g, or lower --parallel. "
                        + IF_UNFINISHED);
              }
            });
    session.result(report, describe(report));
    if (report.equal()) {
      return CommandExitCode.OK;
    }
    session.note(
        verify
            ? "hint: Run the command without --verify to copy the differences."
            : "hint: Stop all writes, fix what the target rejected, and run the command again. It copies only the differences.");
    return CommandExitCode.DIFFERENT;
  }

  private boolean isFromServer() {
    return source.contains("://");
  }

  private ImportReport openAndImport(Session session, Poller poller) {
    if (isFromServer()) {
      try (var client = sourceOptions.client(source, session)) {
        var server =
            ImportRestClient.connect(Side.SOURCE, client, poller, Optional.ofNullable(consistency));
        return importFrom(server, session, poller);
      }
    }
    var path = Path.of(source);
    if (!Files.isReadable(path)) {
      throw CommandFailure.usage(
          "SOURCE is neither a URL nor a readable file or folder",
          "Check the path and its permissions. A server's address starts with http:// or https://.");
    }

    try (var files =
        FileImportSource.open(path, collections, session.temporaryFolder(), session::warn)) {
      return importFrom(files, session, poller);
    }
  }

  private ImportReport importFrom(ImportSource from, Session session, Poller poller) {
    var target = ImportRestClient.connect(Side.TARGET, session.client(), poller, Optional.empty());
    var plan = ImportPlan.of(from, target, collections, Optional.ofNullable(newName));
    plan.warnings().forEach(session::warn);
    if (!verify && !plan.overwrites().isEmpty()) {
      confirmation.require(
          session,
          Stream.concat(
                  Stream.of("The import will:"),
                  plan.overwrites().stream().map(line -> "  " + line))
              .toList());
    }
    return new Importer(from, target, poller, parallel).run(plan, verify ? 0 : passes);
  }

  private static List<String> describe(ImportReport report) {
    var table =
        new Table("COLLECTION", "POINTS", "WRITTEN", "DELETED", "RESULT")
            .alignRight("POINTS", "WRITTEN", "DELETED");
    var differences = new ArrayList<String>();
    for (var result : report.collections()) {
      table.add(
          result.name(),
          number(result.points()),
          number(result.written()),
          number(result.deleted()),
          verdict(result));
      result.differences().forEach(line -> differences.add("! " + result.name() + ": " + line));
    }
    var lines = new ArrayList<>(table.lines());
    lines.add("");
    lines.addAll(differences);
    lines.add(
        report.equal()
            ? "The target equals the source in "
                + count(report.collections().size(), "collection")
                + "."
            : "The target differs from the source.");
    return lines;
  }

  private static String verdict(ImportReport.CollectionResult result) {
    if (result.missing() + result.extra() + result.changed() > 0) {
      return "%s missing, %s extra, %s changed"
          .formatted(number(result.missing()), number(result.extra()), number(result.changed()));
    }
    return result.differences().isEmpty() ? "equal" : "differs";
  }
}
