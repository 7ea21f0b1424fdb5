/**
 * Writes the points of a collection to a file that a load reads back. Must not know about the
 * command line or the terminal. Start with {@link Exporter}.
 */
@NullMarked
package io.sampo.node.cli.export;

import org.jspecify.annotations.NullMarked;
