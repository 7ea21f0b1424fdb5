package io.sampo.storage.search;

import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadProjection;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the payload and vectors that a request selects, and reserves their memory first. Once
 * {@link Deadline#maxContentBytes} is reached, further points are returned without payload and
 * vectors. Not thread-safe.
 */
final class PointReader {
  private static final Content NO_CONTENT = new Content(null, null);

  private final PayloadProjection payload;
  private final boolean selectsWholePayload;
  private final @Nullable List<VectorField> vectors;
  private final Deadline deadline;
  private final UsageCounter tally;
  private long remainingBytes;

  /** Creates a reader. Rejects vector names that are not in the schema. */
  PointReader(
      VectorSchema schema,
      PayloadSelector payload,
      VectorSelector vectors,
      Deadline deadline,
      UsageCounter tally) {
    this.deadline = deadline;
    this.tally = tally;
    this.payload = PayloadProjection.of(payload);
    this.vectors =
        switch (vectors) {
          case VectorSelector.All _ -> schema.fields();
          case VectorSelector.None _ -> null;
          case VectorSelector.Named(var names) ->
              names.stream().distinct().map(schema::require).toList();
        };
    selectsWholePayload = payload instanceof PayloadSelector.All;
    remainingBytes = deadline.maxContentBytes();
  }

  private record Content(@Nullable Payload payload, @Nullable Map<String, VectorValue> vectors) {}

  PointRecord record(SegmentView view, int row, @Nullable OrderValue order) {
    deadline.memory().grow(ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var content = content(view, row);
    return new PointRecord(view.id(row), content.payload(), content.vectors(), null, order);
  }

  /** Returns the hit with its selected payload and vectors attached. */
  ScoredPoint complete(ScoredPoint hit, SegmentView view, int row) {
    var content = content(view, row);
    return hit.withContent(content.payload(), content.vectors());
  }

  private Content content(SegmentView view, int row) {
    view.segment().rows().verifyReturned(row);
    if (remainingBytes <= 0 || (payload.isNone() && vectors == null)) {
      return NO_CONTENT;
    }
    long payloadBytes = payload.isNone() ? 0 : view.payloads().of(row).length();
    long vectorBytes = storedVectorBytes(view, row);
    if (vectorBytes + (selectsWholePayload ? payloadBytes : 0) > remainingBytes) {
      remainingBytes = 0;
      return NO_CONTENT;
    }
    deadline.check();
    // Selecting fields copies them out of the full payload, so reserve room for both.
    long reserved = vectorBytes + (selectsWholePayload ? payloadBytes : 2 * payloadBytes);
    deadline.memory().grow(reserved);
    var content = new Content(payload(view, row), vectors(view, row));
    long bytes = ResultHeapSizeEstimator.of(content.payload(), content.vectors());
    remainingBytes -= bytes;
    long retained = remainingBytes < 0 ? 0 : bytes;
    if (retained > reserved) {
      deadline.memory().grow(retained - reserved);
    } else {
      deadline.memory().shrink(reserved - retained);
    }
    return remainingBytes < 0 ? NO_CONTENT : content;
  }

  private long storedVectorBytes(SegmentView view, int row) {
    long bytes = 0;
    if (vectors != null) {
      for (var field : vectors) {
        int slot = view.slot(field);
        if (slot >= 0 && view.segment().rows().hasVector(row, slot)) {
          bytes += view.segment().vectors(slot).memory(row).byteSize();
        }
      }
    }
    return bytes;
  }

  /** Returns the selected payload, or {@code null} if none was requested. */
  private @Nullable Payload payload(SegmentView view, int row) {
    return payload.isNone() ? null : payload.apply(view.payload(row, tally));
  }

  /** Returns the selected vectors, or {@code null} if none were requested. */
  private @Nullable Map<String, VectorValue> vectors(SegmentView view, int row) {
    if (vectors == null) {
      return null;
    }
    var segment = view.segment();
    var values = new LinkedHashMap<String, VectorValue>();
    for (var field : vectors) {
      var slot = view.slot(field);
      if (slot >= 0 && segment.rows().hasVector(row, slot)) {
        values.put(field.name(), segment.vector(slot, row, tally));
      }
    }
    return values;
  }
}
