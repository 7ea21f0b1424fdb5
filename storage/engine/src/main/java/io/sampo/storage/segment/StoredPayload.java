package io.sampo.storage.segment;

import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.PayloadFile;
import java.util.Arrays;

/**
 * The location of one version of a row's payload.
 *
 * @param length includes the {@link io.sampo.storage.segment.field.FieldWriteTimestamps}, which
 *     follow if {@code hasFieldTimestamps}
 * @param operation the operation that wrote it, which clients see as the point's version
 */
public record StoredPayload(
    PayloadFile file, long offsetBytes, int length, boolean hasFieldTimestamps, long operation) {
  /** Starts reading the payload from a sealed file, without waiting for it. */
  public void prefetch() {
    if (length > 0) {
      MappedFilePrefetcher.prefetch(
          file.file().whole(), offsetBytes, PayloadFile.storedBytes(length));
    }
  }

  /** Reads the payload and verifies its checksum. */
  public Segment.Content read(UsageCounter tally) {
    tally.payloadsRead(PayloadFile.storedBytes(length));
    if (length == 0) {
      return Segment.Content.EMPTY;
    }
    var bytes = file.read(offsetBytes, length);
    if (!hasFieldTimestamps) {
      return new Segment.Content(new Payload(bytes), Segment.Content.NO_CELLS);
    }
    var fieldTimestamps = Cbor.skip(bytes, 0);
    return new Segment.Content(
        fieldTimestamps == 1 ? Payload.EMPTY : new Payload(Arrays.copyOf(bytes, fieldTimestamps)),
        Arrays.copyOfRange(bytes, fieldTimestamps, length));
  }
}
