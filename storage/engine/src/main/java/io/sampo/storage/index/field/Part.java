package io.sampo.storage.index.field;

import java.util.List;
import java.util.function.Function;

/**
 * A partial index that covers a range of consecutive documents and numbers them from 0. A document
 * is a row, or an array element in a nested index. An index file is written by merging such parts
 * in document order.
 *
 * @param base the number of the part's first document in the whole index
 */
record Part<T>(T data, int base) {
  /**
   * Applies {@code component} to each partial index, keeping that part's starting document number.
   */
  static <T, U> List<Part<U>> map(List<Part<T>> parts, Function<T, U> component) {
    return parts.stream().map(part -> new Part<>(component.apply(part.data), part.base)).toList();
  }
}
