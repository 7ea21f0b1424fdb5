/**
 * Memory management: the node's heap budget, and residency hints for mapped files. Must not depend
 * on what the memory holds. Start with {@link MemoryBudget}.
 */
@NullMarked
package io.sampo.storage.memory;

import org.jspecify.annotations.NullMarked;
