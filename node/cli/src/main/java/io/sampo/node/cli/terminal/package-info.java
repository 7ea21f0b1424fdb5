/**
 * Prints text, tables, JSON and progress on a terminal or into a pipe. Must not depend on any
 * command. Start with {@link Terminal}.
 */
@NullMarked
package io.sampo.node.cli.terminal;

import org.jspecify.annotations.NullMarked;
