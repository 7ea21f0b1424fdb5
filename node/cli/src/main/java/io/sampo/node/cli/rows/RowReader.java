package io.sampo.node.cli.rows;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A cursor over the rows of one file. */
interface RowReader extends Closeable {
  /** Returns the next row, or null at the end. Throws only if no later row can be read either. */
  @Nullable Row next() throws IOException;

  /** Returns the rows and columns, if the format records them. */
  default Optional<Input.Schema> schema() {
    return Optional.empty();
  }
}
