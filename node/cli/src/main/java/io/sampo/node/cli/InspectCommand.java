package io.sampo.node.cli;

import io.sampo.node.cli.admin.VolumeReport;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.CommandContext;
import io.sampo.node.cli.terminal.Table;
import io.sampo.storage.io.SourceCheckout;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.keyvalue.LostStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo inspect} command, which reads a peer's metadata from its storage folder. */
@Command(
    name = "inspect",
    description = {
      "Show a peer's cluster and the position of its metadata.",
      "Reads the storage folder, so the peer may be stopped. Changes nothing."
    })
final class InspectCommand implements LocalCommand {
  private static final String STORAGE_VARIABLE = "QDRANT__STORAGE__STORAGE_PATH";

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "The storage folder. Default: " + STORAGE_VARIABLE + ", or ./storage")
  private @Nullable Path folder;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public CommandExitCode execute(CommandContext context) {
    var storage =
        folder != null
            ? folder
            : Path.of(context.environment().getOrDefault(STORAGE_VARIABLE, defaultFolder()));
    var report = read(storage);
    if (json) {
      context.terminal().printJson(report);
    } else {
      lines(report).forEach(context.terminal()::print);
    }
    return CommandExitCode.OK;
  }

  private static String defaultFolder() {
    return SourceCheckout.needsDataFolder(Path.of("")) ? SourceCheckout.DATA_FOLDER : "storage";
  }

  private static VolumeReport read(Path storage) {
    try {
      return VolumeReport.read(storage)
          .orElseThrow(() ->
              CommandFailure.usage(
                  storage + " holds no metadata of a peer",
                  "Name the folder of storage.storage_path, which contains raft/."));
    } catch (IOException | UncheckedIOException | StorageException | LostStoreException e) {
      throw CommandFailure.failed(
          "The metadata in %s cannot be read: %s".formatted(storage, e),
          "Run the command as the server's user. If the peer is running, try again.");
    }
  }

  private static List<String> lines(VolumeReport report) {
    var lines = new ArrayList<String>();
    lines.add("Peer         %s%s".formatted(report.peerId(), note(report)));
    lines.add("Cluster      " + report.clusterId());
    lines.add("Position     " + report.position());
    for (var ancestor : report.ancestors()) {
      lines.add(
          "Continues    %s from position %d".formatted(ancestor.clusterId(), ancestor.position()));
    }
    lines.add("Collections  " + report.collections().size());
    var members = new Table("PEER", "URI");
    report.peers().forEach(members::add);
    if (!report.peers().isEmpty()) {
      lines.add("");
    }
    lines.addAll(members.lines());
    return lines;
  }

  private static String note(VolumeReport report) {
    if (report.removed()) {
      return ", removed from its cluster";
    }
    return report.detached() ? ", a member that has last run standalone" : "";
  }
}
