/**
 * The server process: command line, wiring, signals and exit codes. It depends on all other
 * modules, and must not contain request handling or file format logic.
 */
@NullMarked
package io.sampo.node;

import org.jspecify.annotations.NullMarked;
