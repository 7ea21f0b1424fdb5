package io.sampo.node.cli.export;

import com.fasterxml.jackson.databind.JsonNode;
import dev.hardwood.OutputFile;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.schema.FileSchema;
import dev.hardwood.writer.ColumnEncoding;
import dev.hardwood.writer.Compression;
import dev.hardwood.writer.ListBuilder;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.RowWriter;
import dev.hardwood.writer.StructBuilder;
import dev.hardwood.writer.WriterConfig;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.load.ExportHeader;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.RowVector;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes points as Parquet: the id, the shard key, a column per vector, and the payload as JSON.
 */
final class ParquetSink implements PointSink {
  private static final long ROW_GROUP_BYTES = 16 << 20;

  /** The narrowest type for ids or shard keys, which are unsigned integers, strings, or both. */
  private enum KeyType {
    INTEGER,
    STRING,
    JSON
  }

  private final KeyType idType;
  private final KeyType keyType;
  private final Map<String, String> columns = new LinkedHashMap<>();
  private final ParquetFileWriter file;
  private final RowWriter rows;
  private boolean finished;

  ParquetSink(OutputStream stream, CollectionDefinition collection, boolean hasUuids)
      throws IOException {
    idType = hasUuids ? KeyType.STRING : KeyType.INTEGER;
    var keys = collection.shardKeys().keySet();
    keyType =
        keys.stream().allMatch(JsonNode::isTextual)
            ? KeyType.STRING
            : keys.stream().allMatch(JsonNode::isNumber) ? KeyType.INTEGER : KeyType.JSON;
    var schema = FileSchema.builder("points");
    addKey(schema, "id", idType);
    if (CollectionDefinition.hasCustomSharding(collection.config())) {
      addKey(schema, "shard_key", keyType);
    }
    ColumnShape.ofCollection(collection.config())
        .forEach((name, shape) -> addVector(schema, name(name), shape));
    addKey(schema, "payload", KeyType.JSON);
    var config =
        WriterConfig.builder()
            .compression(Compression.zstd())
            .defaultEncoding(ColumnEncoding.PLAIN)
            .rowGroupBufferTargetBytes(ROW_GROUP_BYTES)
            .build();
    file = ParquetFileWriter.create(new StreamFile(stream), schema.build(), config);
    file.keyValueMetadata(Input.EXPORT_HEADER, new ExportHeader(collection, columns).toJson());
    rows = file.rowWriter();
  }

  /** Assigns a column to a vector. Its name needs no quotes in SQL, which also ignores case. */
  private String name(String vector) {
    var wanted =
        vector.isEmpty()
            ? "vector"
            : "vector_" + vector.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "_");
    var column = wanted;
    for (int copy = 2; columns.containsKey(column); copy++) {
      column = wanted + "_" + copy;
    }
    columns.put(column, vector);
    return column;
  }

  private static void addKey(FileSchema.Builder schema, String name, KeyType type) {
    LogicalType values =
        switch (type) {
          case INTEGER -> LogicalType.intType(Long.SIZE, false);
          case STRING -> LogicalType.string();
          case JSON -> LogicalType.json();
        };
    schema.primitive(name, values, RepetitionType.REQUIRED);
  }

  private static void addVector(FileSchema.Builder schema, String column, ColumnShape shape) {
    Consumer<FileSchema.ElementBuilder> floats =
        element -> element.primitive(PhysicalType.FLOAT, RepetitionType.REQUIRED);
    switch (shape.kind()) {
      case DENSE -> schema.list(column, RepetitionType.OPTIONAL, floats);
      case MULTI ->
          schema.list(
              column,
              RepetitionType.OPTIONAL,
              element -> element.list(RepetitionType.REQUIRED, floats));
      case SPARSE ->
          schema.struct(
              column,
              RepetitionType.OPTIONAL,
              struct ->
                  struct
                      .list(
                          "indices",
                          RepetitionType.REQUIRED,
                          element ->
                              element.primitive(
                                  LogicalType.intType(Integer.SIZE, false),
                                  RepetitionType.REQUIRED))
                      .list("values", RepetitionType.REQUIRED, floats));
    }
  }

  @Override
  public void write(StoredPoint point, @Nullable Object shardKey) throws IOException {
    if (idType == KeyType.INTEGER && point.id() instanceof String) {
      throw new IOException(
          "the collection got its first UUID during the export; run the command again");
    }
    var parsed = new LinkedHashMap<String, RowVector>();
    for (var column : columns.entrySet()) {
      var vector = point.vectors().get(column.getValue());
      try {
        if (vector != null) {
          parsed.put(column.getKey(), RowVector.of(vector));
        }
      } catch (BadValueException e) {
        throw new IOException("point " + point.id() + ": " + e.getMessage(), e);
      }
    }
    rows.writeRow(row -> {
      setKey(row, "id", idType, point.id());
      if (shardKey != null) {
        setKey(row, "shard_key", keyType, shardKey);
      }
      parsed.forEach((column, vector) -> setVector(row, column, vector));
      setKey(row, "payload", KeyType.JSON, point.payload());
    });
  }

  private static void setKey(StructBuilder row, String column, KeyType type, Object value) {
    switch (type) {
      case INTEGER -> row.setLong(column, ((Number) value).longValue());
      case STRING -> row.setString(column, value.toString());
      case JSON -> row.setString(column, JsonValues.toText(value));
    }
  }

  private static void setVector(StructBuilder row, String column, RowVector vector) {
    switch (vector) {
      case RowVector.Dense(var values) -> row.setList(column, floats(values));
      case RowVector.Multi(var parts) ->
          row.setList(column, list -> parts.forEach(part -> list.addList(floats(part))));
      case RowVector.Sparse(var indices, var values) ->
          row.setStruct(
              column,
              struct ->
                  struct
                      .setList(
                          "indices",
                          list -> indices.forEach(index -> list.addInt(index.intValue())))
                      .setList("values", floats(values)));
    }
  }

  private static Consumer<ListBuilder> floats(float[] values) {
    return list -> {
      for (float value : values) {
        list.addFloat(value);
      }
    };
  }

  @Override
  public void finish() throws IOException {
    finished = true;
    file.close();
  }

  @Override
  public void close() throws IOException {
    if (!finished) {
      file.abort();
    }
  }

  /** Lets the library write to a stream, which may be standard output. */
  private static final class StreamFile implements OutputFile {
    private final WritableByteChannel channel;
    private long position;

    StreamFile(OutputStream stream) {
      channel = Channels.newChannel(stream);
    }

    @Override
    public void create() {}

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        position += channel.write(bytes);
      }
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public long length() {
      return position;
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }

    @Override
    public void discard() throws IOException {
      channel.close();
    }
  }
}
