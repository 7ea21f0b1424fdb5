package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a NumPy array as a column {@code vector}: vectors if it has two axes, multivectors if it
 * has three.
 */
final class NpyRowReader implements RowReader {
  static final String COLUMN = "vector";

  private static final int VERSION_OFFSET = 6;
  private static final int MAX_HEADER_BYTES = 1 << 16;
  private static final long MAX_ROW_NUMBERS = 1 << 22;
  private static final Pattern TYPE = Pattern.compile("'descr':\\s*'([<>|=])(f[248]|[iu][1248])'");
  private static final Pattern SHAPE =
      Pattern.compile(
          "'shape':\\s*\\((\\d{1,12})L?,\\s*(?:(\\d{1,9})L?,\\s*)?(\\d{1,9})L?,?\\s*\\)");

  private final Arena arena = Arena.ofConfined();
  private final Row.Origin origin;
  private final MemorySegment data;
  private final char kind;
  private final int bytes;
  private final boolean bigEndian;
  private final boolean columnMajor;
  private final boolean multi;
  private final long rows;
  private final int parts;
  private final int size;
  private long row;

  NpyRowReader(String file, Path path) throws IOException {
    origin = Row.Origin.typed(file, "row");
    try (var channel = FileChannel.open(path)) {
      var start = ByteBuffer.allocate(MAX_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      channel.read(start);
      boolean isShort = start.get(VERSION_OFFSET) == 1;
      long offset = isShort ? 10L + start.getChar(8) : 12 + Integer.toUnsignedLong(start.getInt(8));
      var header =
          new String(
              start.array(),
              0,
              (int) Math.min(offset, start.position()),
              StandardCharsets.ISO_8859_1);
      var type = TYPE.matcher(header);
      var shape = SHAPE.matcher(header);
      if (!type.find()) {
        throw CommandFailure.usage(
            file
                + (header.contains("|O")
                    ? " holds pickled Python objects"
                    : " does not hold floats or integers"),
            "Save the vectors with numpy.save(FILE, numpy.asarray(vectors, dtype='float32')).");
      }
      if (!shape.find()) {
        throw CommandFailure.usage(
            file + " has neither two nor three axes",
            "Save an array of the shape (rows, dimensions).");
      }
      bigEndian = type.group(1).equals(">");
      kind = type.group(2).charAt(0);
      bytes = type.group(2).charAt(1) - '0';
      columnMajor = header.matches("(?s).*'fortran_order':\\s*True.*");
      rows = Long.parseLong(shape.group(1));
      multi = shape.group(2) != null;
      parts = multi ? Integer.parseInt(shape.group(2)) : 1;
      size = Integer.parseInt(shape.group(3));
      long numbers = (long) parts * size;
      if (numbers == 0 || numbers > MAX_ROW_NUMBERS) {
        throw CommandFailure.usage(
            file + " has " + numbers + " numbers in each row",
            "Save an array of the shape (rows, dimensions).");
      }
      if (rows > (channel.size() - offset) / (numbers * bytes)) {
        throw new EOFException();
      } else if (channel.size() > offset + rows * numbers * bytes) {
        throw CommandFailure.usage(
            file + " has more data than the shape of its array says",
            "Save one array in each file.");
      }
      data = channel.map(FileChannel.MapMode.READ_ONLY, offset, rows * numbers * bytes, arena);
    }
  }

  @Override
  public Optional<Input.Schema> schema() {
    return Optional.of(new Input.Schema(rows, Map.of(COLUMN, parts + " x " + size), null));
  }

  @Override
  public @Nullable Row next() {
    if (row == rows) {
      return null;
    }
    var vectors = new ArrayList<float[]>();
    for (int part = 0; part < parts; part++) {
      var vector = new float[size];
      long first = columnMajor ? row + rows * part : (row * parts + part) * size;
      long step = columnMajor ? rows * parts : 1;
      for (int i = 0; i < size; i++) {
        vector[i] = number((first + i * step) * bytes);
      }
      vectors.add(vector);
    }
    var values = new HashMap<String, @Nullable Object>();
    values.put(COLUMN, multi ? vectors : vectors.getFirst());
    return new Row(origin, ++row, values, null);
  }

  private float number(long offset) {
    long bits = 0;
    for (int i = 0; i < bytes; i++) {
      bits =
          (bits << Byte.SIZE)
              | Byte.toUnsignedLong(
                  data.get(ValueLayout.JAVA_BYTE, offset + (bigEndian ? i : bytes - 1 - i)));
    }
    if (kind == 'f') {
      return switch (bytes) {
        case 2 -> Float.float16ToFloat((short) bits);
        case 4 -> Float.intBitsToFloat((int) bits);
        default -> (float) Double.longBitsToDouble(bits);
      };
    }
    int unused = Long.SIZE - Byte.SIZE * bytes;
    return kind == 'i'
        ? (float) ((bits << unused) >> unused)
        : (float) (bits < 0 ? bits + 0x1p64 : (double) bits);
  }

  @Override
  public void close() {
    arena.close();
  }
}
