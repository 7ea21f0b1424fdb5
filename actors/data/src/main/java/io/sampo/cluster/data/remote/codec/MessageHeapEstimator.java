package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;

/** Estimates the heap needed to encode and decode peer reads, for the memory budget. */
public final class MessageHeapEstimator {
  /**
   * The estimated encoded size of a hit or facet value, excluding variable-length data such as
   * payloads and vectors.
   */
  public static final long ENCODED_ITEM_BYTES = 48;

  /** The approximate minimum encoded size of a hit or a facet value. */
  private static final long MIN_ENCODED_ITEM_BYTES = 16;

  /**
   * The peak heap use while encoding, as a multiple of the message size: 2x for the growing buffer,
   * plus 1x for the final copy.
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
    if (response instanceof ShardResponse.VersionedRecords(var points, _)) {
      return toEncode(new ShardResponse.Records(points));
    }
    long bytes = 0;
    if (response instanceof ShardResponse.Hits(var hits)) {
      for (var hit : hits) {
        bytes += ENCODED_ITEM_BYTES + ResultHeapSizeEstimator.of(hit.payload(), hit.vectors());
      }
    } else if (response instanceof ShardResponse.Records(var points)) {
      for (var point : points) {
        bytes += ENCODED_ITEM_BYTES + ResultHeapSizeEstimator.of(point.payload(), point.vectors());
      }
    } else if (response instanceof ShardResponse.Facets(var hits)) {
      for (var hit : hits) {
        bytes += ResultHeapSizeEstimator.of(hit.value()) / 2;
      }
    }
    return ENCODING_COPIES * bytes;
  }

  /** Estimates the heap needed to decode a response with at most {@code maxItems} items. */
  public static long toDecode(int encodedBytes, int maxItems) {
    long items = Math.min(maxItems, encodedBytes / MIN_ENCODED_ITEM_BYTES);
    return 2L * encodedBytes + items * ResultHeapSizeEstimator.RANKED_HIT_BYTES;
  }

  /** Returns the maximum number of points or values that a shard returns for a read. */
  public static int maxItems(ShardReadRequest<?> read) {
    return switch (read) {
      case ShardReadRequest.Retrieve retrieve -> retrieve.ids().size();
      case ShardReadRequest.LoadContent complete -> complete.hits().size();
      case ShardReadRequest.Scroll scroll -> scroll.limit();
      case ShardReadRequest.OrderedScrollRead ordered -> ordered.limit();
      case ShardReadRequest.Sample sample -> sample.limit();
      case ShardReadRequest.EvaluateFormula evaluate -> evaluate.limit();
      case ShardReadRequest.Facet facet -> facet.limit();
      case ShardReadRequest.ReadPointStates states -> states.limit();
      case ShardReadRequest.Search search -> search.search().limit();
      case ShardReadRequest.ByExamples(var search) -> search.limit();
      case ShardReadRequest.SearchText(var search) -> search.limit();
      case ShardReadRequest.MatchingIds _ -> Integer.MAX_VALUE;
      case ShardReadRequest.Count _, ShardReadRequest.ComputeDigest _ -> 0;
    };
  }
}
