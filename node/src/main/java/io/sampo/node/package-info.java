/**
 * The process: command line, wiring, signals and exit codes. Depends on all other modules, and must
 * not know what a request or a file means.
 */
@NullMarked
package io.sampo.node;

import org.jspecify.annotations.NullMarked;
