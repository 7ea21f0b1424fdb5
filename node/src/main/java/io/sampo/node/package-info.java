/**
 * The server process: command line, wiring and signals. Start with {@link Main}. Only it and {@link
 * CommandLineParser} know the commands. It depends on all other modules, and must not contain
 * request handling or file format logic.
 */
@NullMarked
package io.sampo.node;

import org.jspecify.annotations.NullMarked;
