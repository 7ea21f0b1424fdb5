package io.sampo.cluster.collection.api;

import java.util.List;

/**
 * The items of one page, where an item holds a list of hits that may span pages.
 *
 * @param continues whether the first item of the next page holds more hits of the last item here
 */
public record PageItems<T>(List<T> items, boolean continues) {}
