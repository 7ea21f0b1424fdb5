package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PointId;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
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
        "repeated ids are not all counted, because %s cannot be used: %s"
            .formatted(folder, CommandFailure.reason(cause)));
  }

  /** Returns the number of repeats. Call it once, after the last id. */
  long count() {
    Arrays.sort(hashes, 0, size);
    var queue = new PriorityQueue<LongBuffer>(Comparator.comparingLong(RepeatCounter::head));
    if (size > 0) {
      queue.add(LongBuffer.wrap(hashes, 0, size));
    }
    long repeats = 0;
    try (var arena = Arena.ofConfined()) {
      long runBytes = (long) runIds * Long.BYTES;
      for (long i = 0; i < runs; i++) {
        var run =
            Objects.requireNonNull(file).map(MapMode.READ_ONLY, i * runBytes, runBytes, arena);
        queue.add(run.asByteBuffer().asLongBuffer());
      }
      while (!queue.isEmpty()) {
        var run = queue.remove();
        long hash = run.get();
        if (run.hasRemaining()) {
          queue.add(run);
        }
        repeats += !queue.isEmpty() && head(queue.element()) == hash ? 1 : 0;
      }
    } catch (IOException e) {
      fail(e);
    }
    return repeats;
  }

  private static long head(LongBuffer run) {
    return run.get(run.position());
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
