package io.sampo.cluster.api.points;

import java.util.List;

/**
 * One page of a streamed response whose items are groups or the results of batched queries. The
 * hits of one item may be split across pages.
 *
 * @param continues true if the next page's first item continues this page's last item
 */
public record GroupOrBatchResultPage<T>(List<T> items, boolean continues) {}
