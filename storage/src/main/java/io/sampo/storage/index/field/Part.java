package io.sampo.storage.index.field;

import java.util.List;
import java.util.function.Function;

/**
 * A piece of an index over consecutive documents, which it numbers from 0. A document is a row, or
 * an array element in a nested index. A file is written from a list of parts in document order.
 *
 * @param base the number of the part's first document in the whole index
 */
record Part<T>(T data, int base) {
  /** Maps the data of each partial index, preserving its base document number. */
  static <T, U> List<Part<U>> map(List<Part<T>> parts, Function<T, U> component) {
    return parts.stream().map(part -> new Part<>(component.apply(part.data), part.base)).toList();
  }
}
