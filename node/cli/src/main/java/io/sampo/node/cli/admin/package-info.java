/**
 * A client of the public REST API, and the administrative operations built on it. It reads Sampo's
 * own responses into the records of {@code cluster.api}, and must know no other class of the
 * server, nor the commands or the terminal. Start with {@link RestClient}.
 */
@NullMarked
package io.sampo.node.cli.admin;

import org.jspecify.annotations.NullMarked;
