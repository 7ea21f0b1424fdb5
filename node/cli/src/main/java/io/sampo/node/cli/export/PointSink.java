package io.sampo.node.cli.export;

import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.rows.JsonValues;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file that receives points. Closing it without {@link #finish} leaves it incomplete. */
interface PointSink extends Closeable {
  /** Writes a point. Its shard key has one of the types of {@link JsonValues}. */
  void write(StoredPoint point, @Nullable Object shardKey) throws IOException;

  void finish() throws IOException;
}
