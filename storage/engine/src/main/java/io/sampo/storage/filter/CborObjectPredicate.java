package io.sampo.storage.filter;

/** A predicate on the CBOR object at offset {@code at}: a payload or array element. Immutable. */
@FunctionalInterface
interface CborObjectPredicate {
  boolean test(byte[] bytes, int at);
}
