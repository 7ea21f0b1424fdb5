/**
 * The groups of options that commands take, and the parsers of their values. Must not depend on any
 * command. Start with {@link ConnectionOptions}.
 */
@NullMarked
package io.sampo.node.cli.options;

import org.jspecify.annotations.NullMarked;
