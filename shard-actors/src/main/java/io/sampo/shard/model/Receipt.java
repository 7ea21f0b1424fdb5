package io.sampo.shard.model;

/**
 * The record that a write has run. It is logged with the operation, so every replica that has the
 * operation can recognize a repetition and give it the first result.
 *
 * @param millis the physical part of the operation's timestamp
 */
public record Receipt(WriteId id, WriteEffect effect, long millis) {
  /** Returns the receipt that replaces this one if its effect cannot be trusted. */
  public Receipt revocation() {
    return new Receipt(id, WriteEffect.UNCERTAIN, millis);
  }

  boolean isRevocation() {
    return effect.equals(WriteEffect.UNCERTAIN);
  }
}
