package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Supplies the content of a {@link ShardImage}'s files, for example from a peer or a bucket. */
@FunctionalInterface
public interface ImageSource {
  /** The maximum size of a chunk, so that it fits in one network frame. */
  int CHUNK_BYTES = 1 << 20;

  /** A byte range of a file. The path is relative and slash-separated. */
  record Chunk(String file, long offsetBytes, int lengthBytes) {}

  /** The part of a file from an offset to its end. */
  record Remainder(ShardSnapshotFileEntry file, long offsetBytes) {
    public long lengthBytes() {
      return file.extent().lengthBytes() - offsetBytes;
    }

    public Stream<Chunk> chunks() {
      long end = file.extent().lengthBytes();
      return LongStream.iterate(offsetBytes, at -> at < end, at -> at + CHUNK_BYTES)
          .mapToObj(at -> new Chunk(file.path(), at, (int) Math.min(CHUNK_BYTES, end - at)));
    }
  }

  /**
   * Passes the content of each remainder, in order, to a sink that does not retain the buffers. May
   * leave files incomplete. Blocks.
   */
  void read(List<Remainder> remainders, BiConsumer<Chunk, ByteBuffer> sink);

  /**
   * Returns a source that reads streams. One that ends early is opened again where it ended. A file
   * that is too short or fails its checksums stays incomplete, and the others are still read.
   */
  static ImageSource ofStreams(Function<Remainder, InputStream> open) {
    return (remainders, sink) -> {
      for (var remainder : remainders) {
        try {
          copy(remainder, open, sink);
        } catch (StorageException e) {
          if (!e.isCorrupt()) {
            throw e;
          }
        }
      }
    };
  }

  private static void copy(
      Remainder wanted, Function<Remainder, InputStream> open, BiConsumer<Chunk, ByteBuffer> sink) {
    var file = wanted.file();
    var buffer = new byte[(int) Math.min(CHUNK_BYTES, wanted.lengthBytes())];
    long end = file.extent().lengthBytes();
    long at = wanted.offsetBytes();
    for (long opened = -1; opened < at && at < end; ) {
      opened = at;
      try (var in = open.apply(new Remainder(file, at))) {
        int read;
        while ((read = in.readNBytes(buffer, 0, (int) Math.min(buffer.length, end - at))) > 0) {
          sink.accept(new Chunk(file.path(), at, read), ByteBuffer.wrap(buffer, 0, read));
          at += read;
        }
      } catch (IOException e) {
        throw StorageException.of(Path.of(file.path()), e);
      }
    }
  }
}
