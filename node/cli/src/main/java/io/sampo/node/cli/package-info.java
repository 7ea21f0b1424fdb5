/**
 * The operator commands: their options, output and exit codes. Must not depend on the server's
 * classes, and is not loaded when a server starts.
 */
@NullMarked
package io.sampo.node.cli;

import org.jspecify.annotations.NullMarked;
