package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.util.List;

/**
 * The record that a write has run. It is logged with the operation, so every replica that has the
 * operation can recognize a repetition and give it the first result.
 *
 * @param millis the physical part of the operation's timestamp
 */
public record Receipt(WriteId id, WriteEffect effect, long millis) {
  /** Makes a replica that logs it forget all idempotency keys. */
  public static final Receipt FORGET_KEYS =
      new Receipt(new WriteId(new RequestId(0, 0, 0, 0L), List.of(), 0), WriteEffect.NONE, 0);

  /** Returns the receipt for the only shard of another key, which has taken over its points. */
  public Receipt movedTo(ShardId shard) {
    var whole = RingSlice.of(shard, List.of(shard));
    var scope = id.scope().stream().map(slice -> slice.coversAll() ? whole : slice).toList();
    return new Receipt(new WriteId(id.request(), scope, id.chunk()), effect, millis);
  }

  /** Returns the receipt that replaces this one if its effect cannot be trusted. */
  public Receipt revocation() {
    return new Receipt(id, WriteEffect.UNCERTAIN, millis);
  }

  boolean isRevocation() {
    return effect.equals(WriteEffect.UNCERTAIN);
  }
}
