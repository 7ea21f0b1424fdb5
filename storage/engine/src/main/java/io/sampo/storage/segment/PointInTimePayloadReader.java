package io.sampo.storage.segment;

import io.sampo.storage.model.JsonPath;
import org.roaringbitmap.RoaringBitmap;

/**
 * The payloads of a segment after its first {@code count} {@linkplain PayloadUpdateStore updates}.
 * Immutable.
 *
 * @param changedKeys hashes of the top-level keys whose value any of these updates has changed
 * @param addedBytes size of the payloads of these updates
 * @param replacedBytes size of the payloads that they have replaced
 */
public record PointInTimePayloadReader(
    Segment segment,
    int count,
    RoaringBitmap updatedRows,
    RoaringBitmap changedKeys,
    long addedBytes,
    long replacedBytes) {
  /** Returns the row's current payload. */
  public StoredPayload of(int row) {
    int update = updateOf(row);
    return update < 0 ? segment.originalPayload(row) : ofUpdate(update);
  }

  public StoredPayload ofUpdate(int update) {
    return segment.updates().log().payload(update);
  }

  /** Returns the log index of the row's latest payload update, or -1 if it has none. */
  int updateOf(int row) {
    return count > 0 && updatedRows.contains(row) ? segment.updates().lastOf(row, count) : -1;
  }

  /** Returns the row that a payload update applies to, even if the update is superseded. */
  public int targetOf(int update) {
    return segment.updates().log().row(update);
  }

  /** Returns the row that a payload update applies to, or -1 if the update is superseded. */
  public int rowOf(int update) {
    int row = targetOf(update);
    return segment.updates().lastOf(row, count) == update ? row : -1;
  }

  /**
   * Returns true if a payload update may have changed the field. If false, every row has its
   * original value, so the field's index is up to date.
   */
  boolean mayHaveChanged(JsonPath field) {
    return count > 0 && changedKeys.contains(PayloadUpdateStore.hash(field.root()));
  }

  /** Returns the size of the current payloads, including those of deleted rows. */
  public long bytes() {
    return segment.payloads().file().lengthBytes() + addedBytes - replacedBytes;
  }
}
