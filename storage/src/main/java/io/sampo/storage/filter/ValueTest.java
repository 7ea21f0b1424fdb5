package io.sampo.storage.filter;

/** A predicate on a single CBOR value; see {@link ValueTests}. Immutable. */
@FunctionalInterface
interface ValueTest {
  boolean test(byte[] bytes, int at);
}
