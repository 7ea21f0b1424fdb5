package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.rows.DataException;
import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PointId;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the points whose id an earlier one had, in constant memory. It is an external merge sort
 * of the ids' 64-bit hashes: it writes sorted runs to a temporary file, and counts equal neighbours
 * while it merges them.
 */
final class RepeatCounter implements AutoCloseable {
  private static final int RUN_IDS = 1 << 18;
  private static final int BUFFER_BYTES = 4096;

  private final Path folder;
  private final int runIds;
  private final Consumer<String> warnings;
  private long[] hashes = new long[1];
  private int size;
  private long runs;
  private @Nullable FileChannel file;
  private boolean failed;

  RepeatCounter(Path folder, Consumer<String> warnings) {
    this(folder, RUN_IDS, warnings);
  }

  RepeatCounter(Path folder, int runIds, Consumer<String> warnings) {
    this.folder = folder;
    this.runIds = runIds;
    this.warnings = warnings;
  }

  void add(PointId id, JsonNode shardKey) {
    if (size == runIds) {
      spill();
    } else if (size == hashes.length) {
      hashes = Arrays.copyOf(hashes, Math.min(runIds, 2 * size));
    }
    hashes[size++] = hash(id, shardKey);
  }

  static long hash(PointId id, JsonNode shardKey) {
    long hash = hash(id);
    if (!shardKey.isNull()) {
      var key = shardKey.asText();
      hash = SplitMix64.mix(hash) + (shardKey.isTextual() ? 1 : 0);
      for (int i = 0; i < key.length(); i++) {
        hash = SplitMix64.mix(hash) + key.charAt(i);
      }
    }
    return hash;
  }

  static long hash(PointId id) {
    return switch (id) {
      case PointId.Num(var number) -> number;
      case PointId.Uuid(var high, var low) -> SplitMix64.mix(SplitMix64.mix(high + 1) ^ low);
    };
  }

  private void spill() {
    try {
      if (!failed) {
        if (file == null) {
          file =
              FileChannel.open(
                  Files.createTempFile(folder, "sampo-load-", ""),
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE);
        }
        Arrays.sort(hashes, 0, size);
        var bytes = ByteBuffer.allocate(size * Long.BYTES);
        bytes.asLongBuffer().put(hashes, 0, size);
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        runs++;
      }
    } catch (IOException e) {
      fail(e);
    }
    size = 0;
  }

  /**
   * Gives up counting with a warning. The load continues, because only this count needs the
   * temporary file.
   */
  private void fail(IOException cause) {
    failed = true;
    warnings.accept(
        DataException.of(
                "repeated ids are not all counted, because " + folder + " cannot be used",
                cause,
                "")
            .getMessage());
  }

  /** Returns the number of repeats. Call it once, after the last id. */
  long count() {
    Arrays.sort(hashes, 0, size);
    var queue = new PriorityQueue<Run>(Comparator.comparingLong(run -> run.head));
    long repeats = 0;
    try {
      for (long i = 0; i <= runs; i++) {
        var run = new Run(i * runIds, i == runs ? size : runIds, i == runs);
        if (run.advance()) {
          queue.add(run);
        }
      }
      while (!queue.isEmpty()) {
        var run = queue.remove();
        long hash = run.head;
        if (run.advance()) {
          queue.add(run);
        }
        repeats += !queue.isEmpty() && queue.element().head == hash ? 1 : 0;
      }
    } catch (IOException e) {
      fail(e);
    }
    return repeats;
  }

  /**
   * A cursor over one sorted run. All runs are in the file, except the last, which is still in
   * memory.
   */
  private final class Run {
    private final long first;
    private final int length;
    private final boolean inMemory;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private int next;
    private long head;

    Run(long first, int length, boolean inMemory) {
      this.first = first;
      this.length = length;
      this.inMemory = inMemory;
    }

    boolean advance() throws IOException {
      if (next == length) {
        return false;
      }
      if (!inMemory && !buffer.hasRemaining()) {
        buffer.clear().limit(Math.min(BUFFER_BYTES, (length - next) * Long.BYTES));
        while (buffer.hasRemaining()) {
          if (Objects.requireNonNull(file)
                  .read(buffer, (first + next) * Long.BYTES + buffer.position())
              < 0) {
            throw new EOFException();
          }
        }
        buffer.flip();
      }
      head = inMemory ? hashes[next] : buffer.getLong();
      next++;
      return true;
    }
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException _) {
      // A failure to close loses nothing, because the file's content is no longer needed.
    }
  }
}
