/**
 * Text analysis for text indexes and BM25: tokenizers, folding, stopwords and stemming. Start with
 * {@link TextAnalyzer}.
 */
@NullMarked
package io.sampo.storage.text;

import org.jspecify.annotations.NullMarked;
