package io.sampo.cluster.api.points;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One page of a result that may be larger than the heap. Pages are bounded by bytes, and each is
 * loaded when the consumer asks for it.
 *
 * @param next loads the next page and releases the memory of this one; {@code null} on the last
 */
public record ResultPage<T>(T content, @Nullable Supplier<CompletionStage<ResultPage<T>>> next) {
  /** Returns a single-page result. */
  public static <T> ResultPage<T> of(T content) {
    return new ResultPage<>(content, null);
  }

  /** Converts the content of this page and, lazily, of all later pages. */
  public <U> ResultPage<U> map(Function<T, U> convert) {
    var more = next;
    return new ResultPage<>(
        convert.apply(content),
        more == null ? null : () -> more.get().thenApply(page -> page.map(convert)));
  }

  /** Appends the pages of {@code rest} after the last page of this result. */
  public ResultPage<T> followedBy(Supplier<CompletionStage<ResultPage<T>>> rest) {
    var more = next;
    return new ResultPage<>(
        content, more == null ? rest : () -> more.get().thenApply(page -> page.followedBy(rest)));
  }

  /**
   * Returns a copy of this result that loads each later page through {@code around}. That function
   * receives the original page loader, and can add behavior before and after calling it.
   */
  public ResultPage<T> intercept(
      Function<Supplier<CompletionStage<ResultPage<T>>>, CompletionStage<ResultPage<T>>> around) {
    var more = next;
    return more == null
        ? this
        : new ResultPage<>(
            content, () -> around.apply(more).thenApply(page -> page.intercept(around)));
  }

  /** Passes the content of this page and all later ones to {@code consumer}, in order. */
  public CompletionStage<Void> forEach(Consumer<T> consumer) {
    // Iterate instead of recursing: many already loaded pages in a row would overflow the stack.
    for (var page = this; ; ) {
      consumer.accept(page.content);
      if (page.next == null) {
        return CompletableFuture.completedFuture(null);
      }
      var loading = page.next.get().toCompletableFuture();
      if (loading.state() != Future.State.SUCCESS) {
        return loading.thenCompose(later -> later.forEach(consumer));
      }
      page = loading.resultNow();
    }
  }
}
