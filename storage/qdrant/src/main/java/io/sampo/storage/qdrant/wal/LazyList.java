package io.sampo.storage.qdrant.wal;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;

/** A list that computes an element each time it is read. */
final class LazyList<T> extends AbstractList<T> {
  private final int size;
  private final IntFunction<T> elements;

  LazyList(int size, IntFunction<T> elements) {
    this.size = size;
    this.elements = elements;
  }

  static <S, T> List<T> map(List<S> source, Function<S, T> mapper) {
    return new LazyList<>(source.size(), i -> mapper.apply(source.get(i)));
  }

  @Override
  public T get(int index) {
    return elements.apply(Objects.checkIndex(index, size));
  }

  @Override
  public int size() {
    return size;
  }
}
