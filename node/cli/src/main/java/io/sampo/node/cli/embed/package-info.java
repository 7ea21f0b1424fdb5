/**
 * Fills a vector of a live collection from the texts in its payloads, with conditional updates.
 * Must not know about the command line or the terminal. Start with {@link Backfill}.
 *
 * <p>A <i>run</i> is one {@code sampo embed}, and consists of <i>passes</i> over the collection. A
 * point's <i>text</i> is joined from the payload keys of a <i>source</i>. Beside each vector, a run
 * stores a <i>hash</i> of its text in a second vector, by which a later pass finds edited texts.
 */
@NullMarked
package io.sampo.node.cli.embed;

import org.jspecify.annotations.NullMarked;
