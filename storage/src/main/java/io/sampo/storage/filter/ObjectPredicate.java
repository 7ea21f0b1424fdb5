package io.sampo.storage.filter;

/** A predicate on one CBOR object: a payload or an array element. Immutable. */
@FunctionalInterface
interface ObjectPredicate {
  boolean test(byte[] bytes, int at);
}
