package io.sampo.storage.shard;

import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Reservation;
import java.util.List;
import java.util.PriorityQueue;

/** Collects the most frequent values of a facet, and reserves their memory. Not thread-safe. */
public final class TopFacets {
  private final int limit;
  private final Reservation reservation;
  private final PriorityQueue<FacetHit> hits = new PriorityQueue<>(FacetHit.ORDER.reversed());
  private long spareBytes;

  public TopFacets(int limit, Reservation reservation) {
    this.limit = limit;
    this.reservation = reservation;
  }

  /** Offers a value with its total count. */
  public void offer(FacetHit hit) {
    if (hits.size() == limit) {
      if (limit == 0 || FacetHit.ORDER.compare(hit, hits.element()) > 0) {
        return;
      }
      spareBytes += ResultHeapSizeEstimator.of(hits.remove().value());
    }
    spareBytes -= ResultHeapSizeEstimator.of(hit.value());
    if (spareBytes < 0) {
      reservation.grow(-spareBytes);
      spareBytes = 0;
    }
    hits.add(hit);
  }

  public List<FacetHit> toList() {
    return hits.stream().sorted(FacetHit.ORDER).toList();
  }
}
