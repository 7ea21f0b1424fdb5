package io.sampo.storage.segment.write;

import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.segment.PointInTimePayloadReader;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorSchema;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Removes the names of deleted payload keys. A row keeps each with the time of its deletion, so
 * that an older write cannot revive the key. Once none can arrive, that time becomes the time of
 * the whole payload, which needs no name. The point's latest timestamp, by which replicas compare
 * it, stays the same.
 *
 * @param beforeHlt only the deletions before this hybrid logical time count
 * @param lastOperation only the rows that were written up to this operation count
 */
public record DeletedKeys(VectorSchema schema, long beforeHlt, long lastOperation) {
  /** Covers all deletions, for a copy that receives no older writes. */
  public static DeletedKeys all(VectorSchema schema) {
    return new DeletedKeys(schema, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Returns true if one of a segment's first rows has a name to remove. */
  public boolean areIn(PointInTimePayloadReader payloads, int rowCount) {
    var tally = payloads.segment().place().usage().tally();
    return IntStream.range(0, rowCount)
        .filter(row -> mayBeIn(payloads, row))
        .anyMatch(row -> remove(payloads, row, payloads.of(row).read(tally)).isPresent());
  }

  /** Reads a row's payload and timestamps without the names. */
  public Segment.Content readWithout(
      PointInTimePayloadReader payloads, int row, UsageCounter tally) {
    var content = payloads.of(row).read(tally);
    return mayBeIn(payloads, row) ? remove(payloads, row, content).orElse(content) : content;
  }

  private boolean mayBeIn(PointInTimePayloadReader payloads, int row) {
    var stored = payloads.of(row);
    return stored.hasFieldTimestamps()
        && stored.operation() <= lastOperation
        && !payloads.segment().layout().tombstones();
  }

  private Optional<Segment.Content> remove(
      PointInTimePayloadReader payloads, int row, Segment.Content content) {
    var existence = payloads.segment().rows().stamp(row);
    var stamps =
        FieldWriteTimestamps.decode(existence, true, content.fieldTimestamps(), schema).stamps();
    var present = PayloadEditor.names(content.payload());
    return stamps.keys().entrySet().stream()
        .filter(key -> !present.contains(key.getKey()) && key.getValue().hlt() < beforeHlt)
        .map(Map.Entry::getValue)
        .reduce(Stamp::later)
        .map(deletion -> stamps.joined(PointWriteTimestamps.payload(deletion)))
        .map(rest ->
            new Segment.Content(
                content.payload(), FieldWriteTimestamps.encode(rest, Map.of(), schema)));
  }
}
