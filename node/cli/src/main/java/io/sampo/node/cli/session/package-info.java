/**
 * What every command has while it runs: its server and terminal, confirmations and long operations.
 * Must not depend on any command or option. Start with {@link Session}.
 */
@NullMarked
package io.sampo.node.cli.session;

import org.jspecify.annotations.NullMarked;
