package io.sampo.shard.model;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The terms on which a replica takes an update.
 *
 * @param mayBegin checked when the update gets its timestamp; if false, the update fails with
 *     {@code ShardUnavailable} and no replica has it
 * @param tag the tag to log; the replica adds the receipt for {@code id}
 * @param id the identity of a new update that must not run twice, or {@code null}
 * @param notBeforeMillis the lower bound of its timestamp
 * @param isTimed whether the tag must hold the wall-clock time if the timestamp is ahead of it
 */
public record WriteTerms(
    BooleanSupplier mayBegin,
    WriteTag tag,
    @Nullable WriteId id,
    long notBeforeMillis,
    boolean isTimed) {

  public static final WriteTerms NONE = when(() -> true);

  public static WriteTerms when(BooleanSupplier mayBegin) {
    return new WriteTerms(mayBegin, WriteTag.NONE, null, 0, false);
  }

  public WriteTerms withTag(WriteTag other) {
    return new WriteTerms(mayBegin, other, id, notBeforeMillis, isTimed);
  }

  public WriteTerms withId(@Nullable WriteId other) {
    return new WriteTerms(mayBegin, tag, other, notBeforeMillis, isTimed);
  }

  /** Returns terms that also require {@code condition}. */
  public WriteTerms and(BooleanSupplier condition) {
    return new WriteTerms(
        () -> condition.getAsBoolean() && mayBegin.getAsBoolean(),
        tag,
        id,
        notBeforeMillis,
        isTimed);
  }
}
