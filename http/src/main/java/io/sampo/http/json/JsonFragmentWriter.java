package io.sampo.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One page of a JSON value that is written in several steps, all to the same generator. */
@FunctionalInterface
public interface JsonFragmentWriter {
  /** Writes this page. Returns a loader for the next page, or {@code null} after the last one. */
  @Nullable Supplier<CompletionStage<JsonFragmentWriter>> write(JsonGenerator out)
      throws IOException;

  /** Wraps a value that is written as a single page. */
  static JsonFragmentWriter of(JsonValueWriter body) {
    return out -> {
      body.write(out);
      return null;
    };
  }

  /** Returns a writer that writes all pages of this value and then those of {@code rest}. */
  default JsonFragmentWriter then(JsonFragmentWriter rest) {
    return out -> {
      var next = write(out);
      return next == null ? rest.write(out) : () -> next.get().thenApply(page -> page.then(rest));
    };
  }
}
