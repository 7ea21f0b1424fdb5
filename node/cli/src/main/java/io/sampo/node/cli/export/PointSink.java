package io.sampo.node.cli.export;

import io.sampo.node.cli.rows.JsonValues;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A file that receives points. Closing it without {@link #finish} leaves it incomplete. */
interface PointSink extends Closeable {
  /**
   * Writes a point. Its parts have the types of {@link JsonValues}.
   *
   * @param vectors by name, which is empty for the unnamed vector
   */
  void write(
      Object id, @Nullable Object shardKey, Map<String, @Nullable Object> vectors, Object payload)
      throws IOException;

  void finish() throws IOException;
}
