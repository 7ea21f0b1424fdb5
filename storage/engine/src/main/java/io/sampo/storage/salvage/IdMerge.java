package io.sampo.storage.salvage;

import io.sampo.storage.model.PointId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Merges sequences that are sorted by point id into groups of the same id. Not thread-safe. */
final class IdMerge<T> implements Iterator<List<T>> {
  private record Head<T>(T value, int rank, Iterator<T> rest) {}

  private final Function<T, PointId> ids;
  private final PriorityQueue<Head<T>> heads;

  /** Starts the merge. A group lists its members in the order of {@code sequences}. */
  IdMerge(List<Iterator<T>> sequences, Function<T, PointId> ids) {
    this.ids = ids;
    heads =
        new PriorityQueue<>(
            Comparator.comparing((Head<T> head) -> ids.apply(head.value()))
                .thenComparingInt(Head::rank));
    for (int rank = 0; rank < sequences.size(); rank++) {
      advance(rank, sequences.get(rank));
    }
  }

  private void advance(int rank, Iterator<T> rest) {
    if (rest.hasNext()) {
      heads.add(new Head<>(rest.next(), rank, rest));
    }
  }

  @Override
  public boolean hasNext() {
    return !heads.isEmpty();
  }

  @Override
  public List<T> next() {
    var id = ids.apply(heads.element().value());
    var group = new ArrayList<T>();
    while (hasNext() && ids.apply(heads.element().value()).equals(id)) {
      var head = heads.remove();
      group.add(head.value());
      advance(head.rank(), head.rest());
    }
    return group;
  }

  Stream<List<T>> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
  }
}
