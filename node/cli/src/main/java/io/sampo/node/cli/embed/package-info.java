/**
 * Fills a vector of a live collection from the texts in its payloads, with conditional updates.
 * Must not know about the command line or the terminal. Start with {@link Backfill}.
 */
@NullMarked
package io.sampo.node.cli.embed;

import org.jspecify.annotations.NullMarked;
