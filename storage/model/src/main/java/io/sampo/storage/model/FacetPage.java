package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/**
 * Selects the lowest values of a facet instead of the most frequent ones.
 *
 * @param after the last value of the previous page, or {@code null} for the first page
 * @param size the maximum number of values; a shorter page is the last
 */
public record FacetPage(@Nullable FacetValue after, int size) {}
