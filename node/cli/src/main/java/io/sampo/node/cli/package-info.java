/**
 * The operator commands. What they share is in the packages {@code options}, {@code session} and
 * {@code terminal}. Must not depend on the server process, and is not loaded when a server starts.
 * Start with {@link OperatorCommands} and {@link ClientCommand}.
 */
@NullMarked
package io.sampo.node.cli;

import org.jspecify.annotations.NullMarked;
