package io.sampo.node.cli.rows;

import dev.hardwood.OutputFile;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.schema.FileSchema;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.StructBuilder;
import dev.hardwood.writer.WriterConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes rows of longs, doubles, booleans, strings and lists of doubles as Parquet. */
public final class ParquetTables {
  private ParquetTables() {}

  public static Path write(Path path, List<Map<String, Object>> rows, Map<String, String> metadata)
      throws IOException {
    var examples = new LinkedHashMap<String, Object>();
    rows.forEach(row -> row.forEach(examples::putIfAbsent));
    var schema = FileSchema.builder("table");
    var optional = RepetitionType.OPTIONAL;
    examples.forEach((name, value) -> {
      switch (value) {
        case Long _ -> schema.primitive(name, PhysicalType.INT64, optional);
        case Double _ -> schema.primitive(name, PhysicalType.DOUBLE, optional);
        case Boolean _ -> schema.primitive(name, PhysicalType.BOOLEAN, optional);
        case String _ -> schema.primitive(name, LogicalType.string(), optional);
        default ->
            schema.list(
                name, optional, element -> element.primitive(PhysicalType.DOUBLE, optional));
      }
    });
    try (var file =
        ParquetFileWriter.create(
            OutputFile.of(path), schema.build(), WriterConfig.builder().build())) {
      metadata.forEach(file::keyValueMetadata);
      var writer = file.rowWriter();
      for (var row : rows) {
        writer.writeRow(struct -> row.forEach((name, value) -> set(struct, name, value)));
      }
    }
    return path;
  }

  private static void set(StructBuilder row, String name, Object value) {
    switch (value) {
      case Long number -> row.setLong(name, number);
      case Double number -> row.setDouble(name, number);
      case Boolean flag -> row.setBoolean(name, flag);
      case String text -> row.setString(name, text);
      default ->
          row.setList(
              name, list -> ((List<?>) value).forEach(number -> list.addDouble((Double) number)));
    }
  }
}
