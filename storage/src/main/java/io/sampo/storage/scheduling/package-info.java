/**
 * The threads that run reads, and the order in which collections and tenants get them. Must not
 * depend on what a read does. Start with {@link ReadPool}.
 */
@NullMarked
package io.sampo.storage.scheduling;

import org.jspecify.annotations.NullMarked;
