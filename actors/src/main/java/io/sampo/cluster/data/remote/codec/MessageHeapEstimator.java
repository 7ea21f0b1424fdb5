package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.shard.HeapSizes;
import io.sampo.storage.shard.ShardRead;

/** Estimates the heap needed to encode and decode peer reads, for the memory budget. */
public final class MessageHeapEstimator {
  /** The encoded size of a hit or a facet value, without its content. */
  private static final long ENCODED_ITEM_BYTES = 48;

  /** The approximate minimum encoded size of a hit or a facet value. */
  private static final long MIN_ENCODED_ITEM_BYTES = 16;

  /**
   * Peak heap while encoding, as a multiple of the message size. The growing buffer takes up to
   * twice that size, and the copy that is sent takes it once more.
   */
  private static final int ENCODING_COPIES = 3;

  private static final int REQUEST_BYTES_PER_ENCODED_BYTE = 8;

  private MessageHeapEstimator() {}

  /** Estimates the heap of a decoded read request, whose filter or ids may be large. */
  public static long ofRequest(int encodedBytes) {
    return (long) REQUEST_BYTES_PER_ENCODED_BYTE * encodedBytes;
  }

  /** Estimates the heap needed to encode a response. */
  public static long toEncode(ShardResponse response) {
    if (response instanceof ShardResponse.Metered(var inner, _)) {
      return toEncode(inner);
    }
    long bytes = 0;
    if (response instanceof ShardResponse.Hits(var hits)) {
      for (var hit : hits) {
        bytes += ENCODED_ITEM_BYTES + HeapSizes.of(hit.payload(), hit.vectors());
      }
    } else if (response instanceof ShardResponse.Records(var points)) {
      for (var point : points) {
        bytes += ENCODED_ITEM_BYTES + HeapSizes.of(point.payload(), point.vectors());
      }
    } else if (response instanceof ShardResponse.Facets(var hits)) {
      for (var hit : hits) {
        bytes += HeapSizes.of(hit.value()) / 2;
      }
    }
    return ENCODING_COPIES * bytes;
  }

  /** Estimates the heap needed to decode a response with at most {@code maxItems} items. */
  public static long toDecode(int encodedBytes, int maxItems) {
    long items = Math.min(maxItems, encodedBytes / MIN_ENCODED_ITEM_BYTES);
    return 2L * encodedBytes + items * HeapSizes.RANKED_HIT_BYTES;
  }

  /** Returns the maximum number of points or values that a shard returns for a read. */
  public static int maxItems(ShardRead<?> read) {
    return switch (read) {
      case ShardRead.Retrieve retrieve -> retrieve.ids().size();
      case ShardRead.LoadContent complete -> complete.hits().size();
      case ShardRead.Scroll scroll -> scroll.limit();
      case ShardRead.OrderedScrollRead ordered -> ordered.limit();
      case ShardRead.Sample sample -> sample.limit();
      case ShardRead.EvaluateFormula evaluate -> evaluate.limit();
      case ShardRead.Facet facet -> facet.limit();
      case ShardRead.ReadPointStates states -> states.limit();
      case ShardRead.Search search -> search.search().limit();
      case ShardRead.ByExamples(var search) -> search.limit();
      case ShardRead.SearchText(var search) -> search.limit();
      case ShardRead.MatchingIds _ -> Integer.MAX_VALUE;
      case ShardRead.Count _, ShardRead.ComputeDigest _ -> 0;
    };
  }
}
