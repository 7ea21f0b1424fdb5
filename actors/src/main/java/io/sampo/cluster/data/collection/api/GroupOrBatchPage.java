package io.sampo.cluster.data.collection.api;

import java.util.List;

/**
 * One page of groups or batch results, where a single item's hits may span pages.
 *
 * @param continues true if the next page's first item continues this page's last item
 */
public record GroupOrBatchPage<T>(List<T> items, boolean continues) {}
