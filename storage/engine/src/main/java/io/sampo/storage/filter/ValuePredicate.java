package io.sampo.storage.filter;

/** A filter predicate on the CBOR value at offset {@code at} of {@code bytes}. Immutable. */
@FunctionalInterface
interface ValuePredicate {
  boolean test(byte[] bytes, int at);
}
