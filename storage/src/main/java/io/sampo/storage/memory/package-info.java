/**
 * The node's memory: the budget that heap allocations reserve from, and advice to the kernel about
 * mapped files. Must not know what the memory holds.
 */
@NullMarked
package io.sampo.storage.memory;

import org.jspecify.annotations.NullMarked;
