package io.sampo.storage.index.field;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.FieldSchema;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The state of one field's index in a segment. */
sealed interface PayloadIndexState {
  FieldSchema schema();

  /** A payload index on the heap, built from the segment's payloads. */
  record Growing(FieldSchema schema, AppendableFieldIndex index) implements PayloadIndexState {}

  /**
   * A payload index in a mapped file.
   *
   * @param verify verifies the file, and replaces this state if it is damaged
   * @param damaged does the same after a query's exception, and converts that to a corruption error
   */
  record Mapped(
      FieldSchema schema,
      FieldIndex index,
      Runnable verify,
      AtomicBoolean isVerified,
      UnaryOperator<RuntimeException> damaged)
      implements PayloadIndexState {}

  /** A payload index that is defined but not loaded, with the reason. */
  record Unloaded(FieldSchema schema, SegmentPayloadIndexes.Failure failure)
      implements PayloadIndexState {}

  /** Runs a query, or returns {@code null} if the index is unloaded. */
  default <T> @Nullable T query(Function<FieldIndex, @Nullable T> query) {
    return switch (this) {
      case Growing(_, var index) -> query.apply(index.view());

      case Mapped(_, var index, _, _, var damaged) -> {
        try {
          yield query.apply(index);
        } catch (RejectedException e) {
          throw e;
        } catch (RuntimeException e) {
          throw damaged.apply(e);
        }
      }
      case Unloaded _ -> null;
    };
  }

  default long neededHeapBytes() {
    return switch (this) {
      case Growing(_, var index) -> index.memory().usedBytes();

      case Mapped _ -> 0;
      case Unloaded(_, var failure) -> failure.neededBytes();
    };
  }

  /** Returns the index's heap to the budget. Idempotent. */
  default void release() {
    if (this instanceof Growing(_, var index)) {
      index.memory().release();
    }
  }
}
