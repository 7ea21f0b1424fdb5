package io.sampo.storage.payload;

/** A test of the CBOR value at offset {@code at}: a payload, or any value within one. */
@FunctionalInterface
public interface CborPredicate {
  boolean test(byte[] bytes, int at);
}
