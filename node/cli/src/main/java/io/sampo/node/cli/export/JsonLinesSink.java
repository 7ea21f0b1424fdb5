package io.sampo.node.cli.export;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.load.ExportHeader;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.JsonValues;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes each point on a line, in the form of the REST API. The first line also describes the
 * collection.
 */
final class JsonLinesSink implements PointSink {
  private final JsonGenerator out;
  private final boolean unnamed;
  private @Nullable String header;

  JsonLinesSink(OutputStream stream, CollectionDefinition collection) throws IOException {
    out = JsonValues.generator(stream);
    unnamed = ColumnShape.ofCollection(collection.config()).keySet().equals(Set.of(""));
    header = new ExportHeader(collection, Map.of()).toJson();
  }

  @Override
  public void write(StoredPoint point, @Nullable Object shardKey) throws IOException {
    var line = new LinkedHashMap<String, @Nullable Object>();
    line.put("id", point.id());
    if (shardKey != null) {
      line.put("shard_key", shardKey);
    }
    line.put("vector", unnamed ? point.vectors().get("") : point.vectors());
    line.put("payload", point.payload());
    write(line);
  }

  private void write(Map<String, @Nullable Object> line) throws IOException {
    if (header != null) {
      line.put(Input.EXPORT_HEADER, header);
      header = null;
    }
    JsonValues.write(line, out);
    out.writeRaw('\n');
  }

  @Override
  public void finish() throws IOException {
    if (header != null) {
      write(new LinkedHashMap<>());
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
