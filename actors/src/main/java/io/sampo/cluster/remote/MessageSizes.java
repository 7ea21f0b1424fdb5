package io.sampo.cluster.remote;

import io.sampo.storage.shard.HeapSizes;
import io.sampo.storage.shard.ShardRead;

/** The heap that reads and their responses take on their way between peers. */
final class MessageSizes {
  /** A hit or a facet value in a message, without its content. */
  private static final long ENCODED_ITEM_BYTES = 48;

  /** The fewest bytes of one, roughly. */
  private static final long MIN_ENCODED_ITEM_BYTES = 16;

  /** A buffer that doubles, and the copy that is sent. */
  private static final int ENCODING_COPIES = 3;

  private static final int REQUEST_BYTES_PER_ENCODED_BYTE = 8;

  private MessageSizes() {}

  /** To hold a decoded read request, whose filter or ids may be large, until it is served. */
  static long ofRequest(int encodedBytes) {
    return (long) REQUEST_BYTES_PER_ENCODED_BYTE * encodedBytes;
  }

  /** To encode a response. */
  static long toEncode(ShardAnswer response) {
    if (response instanceof ShardAnswer.Metered(var inner, _)) {
      return toEncode(inner);
    }
    long bytes = 0;
    if (response instanceof ShardAnswer.Hits(var hits)) {
      for (var hit : hits) {
        bytes += ENCODED_ITEM_BYTES + HeapSizes.of(hit.payload(), hit.vectors());
      }
    } else if (response instanceof ShardAnswer.Records(var points)) {
      for (var point : points) {
        bytes += ENCODED_ITEM_BYTES + HeapSizes.of(point.payload(), point.vectors());
      }
    } else if (response instanceof ShardAnswer.Facets(var hits)) {
      for (var hit : hits) {
        bytes += HeapSizes.of(hit.value()) / 2;
      }
    }
    return ENCODING_COPIES * bytes;
  }

  /** To hold a response of {@code encodedBytes} and decode at most {@code maxItems} from it. */
  static long toDecode(int encodedBytes, int maxItems) {
    long items = Math.min(maxItems, encodedBytes / MIN_ENCODED_ITEM_BYTES);
    return 2L * encodedBytes + items * HeapSizes.RANKED_HIT_BYTES;
  }

  /** The most points or values that a shard returns for this read. */
  static int maxItems(ShardRead<?> read) {
    return switch (read) {
      case ShardRead.Retrieve retrieve -> retrieve.ids().size();
      case ShardRead.Complete complete -> complete.hits().size();
      case ShardRead.Scroll scroll -> scroll.limit();
      case ShardRead.Ordered ordered -> ordered.limit();
      case ShardRead.Sample sample -> sample.limit();
      case ShardRead.Evaluate evaluate -> evaluate.limit();
      case ShardRead.Facet facet -> facet.limit();
      case ShardRead.States states -> states.limit();
      case ShardRead.Search search -> search.search().limit();
      case ShardRead.ByExamples(var search) -> search.limit();
      case ShardRead.Ranked(var search) -> search.limit();
      case ShardRead.Matching _ -> Integer.MAX_VALUE;
      case ShardRead.Count _, ShardRead.Sum _ -> 0;
    };
  }
}
