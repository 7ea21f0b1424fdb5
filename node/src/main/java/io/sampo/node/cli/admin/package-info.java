/**
 * A client of the public REST API, and the administrative operations built on it. Must not depend
 * on the server's classes, the command line or the terminal.
 */
@NullMarked
package io.sampo.node.cli.admin;

import org.jspecify.annotations.NullMarked;
