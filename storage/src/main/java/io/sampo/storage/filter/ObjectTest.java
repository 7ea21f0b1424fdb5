package io.sampo.storage.filter;

/** A predicate on one CBOR object: a payload or an array element. Immutable. */
@FunctionalInterface
interface ObjectTest {
  boolean test(byte[] bytes, int at);
}
