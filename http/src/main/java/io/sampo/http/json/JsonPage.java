package io.sampo.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One page of a JSON value that is written in several steps, all to the same generator. */
@FunctionalInterface
public interface JsonPage {
  /** Writes this page, and returns what loads the next one, or {@code null} after the last. */
  @Nullable Supplier<CompletionStage<JsonPage>> write(JsonGenerator out) throws IOException;

  /** A value of one page. */
  static JsonPage of(JsonBody body) {
    return out -> {
      body.write(out);
      return null;
    };
  }

  /** These pages, then those of {@code rest}, whose first page is joined to the last of these. */
  default JsonPage then(JsonPage rest) {
    return out -> {
      var next = write(out);
      return next == null ? rest.write(out) : () -> next.get().thenApply(page -> page.then(rest));
    };
  }
}
