package io.sampo.storage.salvage;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.segment.Segment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads a damaged {@link io.sampo.storage.segment.row.PayloadFile} by its records' checksums. */
record PayloadRemains(DamagedFile file) {
  private static final int HEADER_BYTES = 8;

  /** Returns the length that the header at an offset claims. */
  int lengthAt(long offsetBytes) {
    return file.read(offsetBytes, Integer.BYTES).getInt();
  }

  /** Reads a record. Returns null if it is damaged. */
  Segment.@Nullable Content read(long offsetBytes, int length) {
    if (length == 0) {
      return Segment.Content.EMPTY;
    }
    if (length < 0 || offsetBytes < 0 || offsetBytes > file.sizeBytes() - HEADER_BYTES - length) {
      return null;
    }
    var header = file.read(offsetBytes, HEADER_BYTES);
    var bytes = file.bytes(offsetBytes + HEADER_BYTES, length);
    int expected = header.getInt(Integer.BYTES);
    boolean mayCorrect = header.getInt(0) == length && length <= BitFlips.MAX_BYTES;
    if (Crc32c.of(bytes) != expected && !(mayCorrect && BitFlips.correct(bytes, expected))) {
      return null;
    }
    int end = Cbor.skip(bytes, 0);
    return new Segment.Content(
        end == 1 ? Payload.EMPTY : new Payload(Arrays.copyOf(bytes, end)),
        Arrays.copyOfRange(bytes, end, length));
  }
}
