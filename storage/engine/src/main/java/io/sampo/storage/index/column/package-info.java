/**
 * Columns of numbers that are on the heap or in a mapped file, and the file container that holds
 * them. Must not depend on what the numbers mean, or on the file system. Start with {@link Ints}.
 */
@NullMarked
package io.sampo.storage.index.column;

import org.jspecify.annotations.NullMarked;
