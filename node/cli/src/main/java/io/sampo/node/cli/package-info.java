/**
 * The operator commands: their options, output and exit codes. Must not depend on the server
 * process, and is not loaded when a server starts. Start with {@link OperatorCommands} and {@link
 * ClientCommand}.
 */
@NullMarked
package io.sampo.node.cli;

import org.jspecify.annotations.NullMarked;
