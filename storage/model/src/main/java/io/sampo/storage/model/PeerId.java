package io.sampo.storage.model;

/** The id of a peer, from 1 to 2^53. It stays the same for the life of the peer's storage. */
public record PeerId(long value) {
  @Override
  public String toString() {
    return Long.toString(value);
  }
}
