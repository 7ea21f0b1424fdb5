package io.sampo.node.cli.rows;

import java.nio.charset.Charset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Overrides of what is detected in text files. Null means detect.
 *
 * @param headerLine the line of a CSV file's header, from 1
 * @param columns the names for a CSV file without a header, or empty
 * @param rowsKey the key that holds the rows of a JSON document, with dots between levels
 */
public record TextOptions(
    @Nullable Charset encoding,
    @Nullable Character delimiter,
    @Nullable Quotes quotes,
    @Nullable Integer headerLine,
    List<String> columns,
    @Nullable String rowsKey) {
  /** How a CSV file writes a quote inside a quoted field. */
  public enum Quotes {
    DOUBLED,
    BACKSLASH,
    /** No field is quoted, so quotes are ordinary characters. */
    NONE,
    /** PostgreSQL's text format of COPY: no field is quoted, and a backslash starts an escape. */
    POSTGRES
  }
}
