package io.sampo.storage.filter;

/** A predicate on a single CBOR value; see {@link ValuePredicates}. Immutable. */
@FunctionalInterface
interface ValuePredicate {
  boolean test(byte[] bytes, int at);
}
