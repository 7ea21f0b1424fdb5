package io.sampo.cluster.data.routing.read;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.ShardReadRequest;

/**
 * A class of shard reads whose latencies are comparable.
 *
 * @param sizeClass the number of requested points, in powers of four
 * @param isFiltered true if a filter selects the points, which may test every payload
 */
record ReadKind(
    String label,
    int sizeClass,
    boolean isFiltered,
    boolean isExact,
    boolean hasPayload,
    boolean hasVectors) {
  static ReadKind of(ShardReadRequest<?> read) {
    var label = read.label();
    return switch (read) {
      case ShardReadRequest.Retrieve(var ids, var payload, var vectors) ->
          of(label, ids.size(), Filter.ALL, false).loading(payload, vectors);
      case ShardReadRequest.LoadContent(var hits, var payload, var vectors) ->
          of(label, hits.size(), Filter.ALL, false).loading(payload, vectors);
      case ShardReadRequest.Scroll(_, var limit, var filter, var payload, var vectors) ->
          of(label, limit, filter, false).loading(payload, vectors);
      case ShardReadRequest.OrderedScrollRead(_, var limit, var filter, var payload, var vectors) ->
          of(label, limit, filter, false).loading(payload, vectors);
      case ShardReadRequest.Search(var search, var payload, var vectors) ->
          of(label, search.limit(), search.filter(), search.params().exact())
              .loading(payload, vectors);
      case ShardReadRequest.ByExamples(var search) ->
          of(label, search.limit(), search.filter(), search.params().exact());
      case ShardReadRequest.SearchText(var search) ->
          of(label, search.limit(), search.filter(), false);
      case ShardReadRequest.Sample sample -> of(label, sample.limit(), sample.filter(), false);
      case ShardReadRequest.Facet facet -> of(label, facet.limit(), facet.filter(), false);
      case ShardReadRequest.Count(var filter, var exact) -> of(label, 0, filter, exact);
      case ShardReadRequest.MatchingIds(var filter) -> of(label, 0, filter, false);
      case ShardReadRequest.EvaluateFormula formula ->
          of(label, formula.candidates().size(), Filter.ALL, false);
      case ShardReadRequest.ReadPointStates states -> of(label, states.limit(), Filter.ALL, false);
      case ShardReadRequest.ComputeDigest() -> of(label, 0, Filter.ALL, false);
    };
  }

  private static ReadKind of(String label, int size, Filter filter, boolean isExact) {
    int bits = Integer.SIZE - Integer.numberOfLeadingZeros(size);
    return new ReadKind(
        label, Math.ceilDiv(bits, 2), !filter.equals(Filter.ALL), isExact, false, false);
  }

  private ReadKind loading(PayloadSelector payload, VectorSelector vectors) {
    return new ReadKind(
        label,
        sizeClass,
        isFiltered,
        isExact,
        !(payload instanceof PayloadSelector.None),
        !(vectors instanceof VectorSelector.None));
  }
}
