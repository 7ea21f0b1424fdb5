package io.sampo.node.cli.options;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.TextOptions;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code sampo load} that override what it detects in text files. */
public final class ReadingOptions {
  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Such as windows-1252. Default: UTF-8, UTF-16 or UTF-32")
  private @Nullable String encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "The character between fields, or 'tab'.")
  private @Nullable String delimiter;

  @Option(
      names = "--quotes",
      paramLabel = "STYLE",
      description = "Quotes inside fields: doubled, backslash, none or postgres.")
  private TextOptions.@Nullable Quotes quotes;

  @Option(names = "--header", paramLabel = "LINE", description = "The line of the header, from 1.")
  private @Nullable Integer header;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "The column names of a file without a header.")
  private List<String> columns = new ArrayList<>();

  @Option(
      names = "--rows",
      paramLabel = "KEY",
      description = "The key of a JSON document that holds the rows.")
  private @Nullable String rows;

  public TextOptions parse() {
    var separator = "tab".equals(delimiter) || "\\t".equals(delimiter) ? "\t" : delimiter;
    if (separator != null && !separator.matches("[^\"\\\\\r\n\0\\x{10000}-\\x{10FFFF}]")) {
      throw CommandFailure.usage(
          "--delimiter must be one character, or 'tab'",
          "Quote it for the shell, as in --delimiter ';'.");
    }
    if (header != null && (header < 1 || !columns.isEmpty())) {
      throw CommandFailure.usage(
          "--header must be at least 1, and excludes --columns",
          "--columns is for files without a header.");
    }
    try {
      return new TextOptions(
          encoding == null ? null : Charset.forName(encoding),
          separator == null ? null : separator.charAt(0),
          quotes,
          header,
          columns,
          rows);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "The encoding '" + encoding + "' is unknown",
          "Excel on Western systems writes windows-1252.");
    }
  }
}
