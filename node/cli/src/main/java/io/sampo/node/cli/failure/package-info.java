/**
 * How a command fails. Its exceptions are unchecked, because nearly every step can fail and few can
 * do anything about it. Must not depend on any other package of the commands. Start with {@link
 * CommandFailure}.
 */
@NullMarked
package io.sampo.node.cli.failure;

import org.jspecify.annotations.NullMarked;
