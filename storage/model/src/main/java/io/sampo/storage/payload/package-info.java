/**
 * Payloads: CBOR encoding, JSON conversion, path lookup, edits, selection and datetime parsing.
 * Must not depend on filters, indexes, segments, files or wire formats other than JSON. Start with
 * {@link Payloads}.
 */
@NullMarked
package io.sampo.storage.payload;

import org.jspecify.annotations.NullMarked;
