package io.sampo.cluster.api.points;

import java.util.List;

/**
 * The groups of a query or the results of batched queries, or one page of them. The hits of one
 * item may be split across pages.
 *
 * @param continues true if the next page's first item continues this page's last item
 */
public record GroupOrBatchResultPage<T>(List<T> items, boolean continues) {}
