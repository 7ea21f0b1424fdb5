/**
 * Infers a collection from the rows of files, and uploads them as points. Must not know about file
 * formats, the command line or the terminal. Start with {@link Loader}.
 */
@NullMarked
package io.sampo.node.cli.load;

import org.jspecify.annotations.NullMarked;
