/**
 * Fills a vector of a live collection from the texts in its payloads, with conditional updates.
 * Must not know about the command line or the terminal.
 */
@NullMarked
package io.sampo.node.cli.embed;

import org.jspecify.annotations.NullMarked;
