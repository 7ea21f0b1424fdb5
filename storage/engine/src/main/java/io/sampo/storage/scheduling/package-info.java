/**
 * The threads that run reads and writes, and the order in which collections and tenants get them.
 * Must not depend on what a task does. Start with {@link ReadPool}.
 */
@NullMarked
package io.sampo.storage.scheduling;

import org.jspecify.annotations.NullMarked;
