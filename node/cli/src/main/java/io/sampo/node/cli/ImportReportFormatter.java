package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.number;

import io.sampo.node.cli.importer.ImportReport;
import io.sampo.node.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;

/** Renders the outcome of an import as human-readable text. */
final class ImportReportFormatter {
  private ImportReportFormatter() {}

  static List<String> lines(ImportReport report) {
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
