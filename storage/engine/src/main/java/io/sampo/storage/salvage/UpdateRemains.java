package io.sampo.storage.salvage;

import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.row.PayloadFile;
import io.sampo.storage.segment.write.PointConflictResolver;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment's damaged {@code PayloadUpdateLog}. A lost record no longer names its row, but
 * its payload is in another file, and shows which rows it cannot have changed. Not thread-safe.
 */
final class UpdateRemains {
  static final int RECORD_BYTES = 32;

  /** Those of two disk pages. Each is compared with every row. */
  private static final int MAX_COMPARED = 256;

  private final DamagedFile records;
  private final PayloadRemains payloads;

  /** The last readable update of each row, or -1. Empty if the segment has no updates. */
  private final int[] last;

  /** The lost updates that no readable one has replaced. */
  private final BitSet lost = new BitSet();

  private final Map<Integer, Segment.Content> lostContent = new HashMap<>();

  /** The location of a payload. The top bit of {@code length} marks field timestamps. */
  record Version(PayloadRemains file, long offsetBytes, int length, long operation) {
    Segment.@Nullable Content read() {
      return file.read(offsetBytes, length & Integer.MAX_VALUE);
    }

    boolean hasFieldTimestamps() {
      return length < 0;
    }
  }

  /** Reads {@code count} records of a verified file. */
  UpdateRemains(
      DamagedFile records, int count, PayloadRemains payloads, long payloadBytes, int rows) {
    this.records = records;
    this.payloads = payloads;
    last = new int[count == 0 ? 0 : rows];
    Arrays.fill(last, -1);
    int gap = 0;
    for (int index = 0; index < count; index++) {
      var fields = fields(index);
      int row = fields.getInt(0);
      if (records.integrity((long) index * RECORD_BYTES, RECORD_BYTES) != Integrity.VERIFIED
          || row < 0
          || row >= rows) {
        lost.set(index);
        continue;
      }
      readGap(gap, index, fields.getLong(16));
      gap = index + 1;
      last[row] = index;
      if (fields.getInt(4) >= 0) {
        lost.clear(fields.getInt(4));
      }
    }
    readGap(gap, count, payloadBytes);
  }

  /** Reads the payloads of adjacent lost records, if they fill the space between the others'. */
  private void readGap(int from, int to, long endBytes) {
    if (from == to || lostContent.size() + to - from > MAX_COMPARED) {
      return;
    }
    long at = 0;
    if (from > 0) {
      var before = version(from - 1);
      at = before.offsetBytes() + PayloadFile.storedBytes(before.length() & Integer.MAX_VALUE);
    }
    var found = new HashMap<Integer, Segment.Content>();
    for (int index = from; index < to; index++) {
      int length = payloads.lengthAt(at);
      var content = length < endBytes - at ? payloads.read(at, length) : null;
      if (content == null || content.fieldTimestamps().length == 0) {
        return;
      }
      found.put(index, content);
      at += PayloadFile.storedBytes(length);
    }
    if (at == endBytes) {
      lostContent.putAll(found);
    }
  }

  private ByteBuffer fields(int index) {
    return records.read((long) index * RECORD_BYTES, RECORD_BYTES);
  }

  private Version version(int index) {
    var fields = fields(index);
    return new Version(payloads, fields.getLong(16), fields.getInt(24), fields.getLong(8));
  }

  private int lastOf(int row) {
    return last.length == 0 ? -1 : last[row];
  }

  /** Returns a row's last readable update. */
  Optional<Version> find(int row) {
    return lastOf(row) < 0 ? Optional.empty() : Optional.of(version(lastOf(row)));
  }

  int lostCount() {
    return lost.cardinality();
  }

  /** Returns true if a lost update follows the row's last readable one. */
  boolean mayHaveChanged(int row) {
    return lost.nextSetBit(lastOf(row) + 1) >= 0;
  }

  /**
   * Returns true if such an update also agrees with the point in all keys that it did not write.
   */
  boolean mayHaveChanged(int row, ReplicatedPoint point, VectorSchema schema) {
    for (int index = lost.nextSetBit(lastOf(row) + 1);
        index >= 0;
        index = lost.nextSetBit(index + 1)) {
      var content = lostContent.get(index);
      if (content == null) {
        return true;
      }
      var stamps =
          FieldWriteTimestamps.decode(
                  point.stamps().existence(), true, content.fieldTimestamps(), schema)
              .stamps();
      var update = new ReplicatedPoint(point.id(), stamps, content.payload(), Map.of());
      var updated = PointConflictResolver.payload(point.payload(), point.stamps(), update);
      if (PayloadEditor.differingKeys(updated, content.payload()).isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
