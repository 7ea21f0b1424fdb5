/**
 * What {@code load}, {@code embed}, {@code export} and {@code import} share: reading and writing a
 * collection through the REST API, in pages and parallel batches. Must not know about the command
 * line or the terminal. Start with {@link CollectionClient}.
 */
@NullMarked
package io.sampo.node.cli.collection;

import org.jspecify.annotations.NullMarked;
