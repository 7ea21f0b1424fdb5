/**
 * The server process: command line, wiring and signals. Start with {@link io.sampo.node.Main}. Only
 * it and {@link io.sampo.node.CommandLineParser} know the commands. It depends on all other
 * modules, and must not contain request handling or file format logic.
 */
@NullMarked
package io.sampo.node;

import org.jspecify.annotations.NullMarked;
