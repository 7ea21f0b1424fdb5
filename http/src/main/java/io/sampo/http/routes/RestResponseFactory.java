package io.sampo.http.routes;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.JsonValueWriter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

final class RestResponseFactory {
  private RestResponseFactory() {}

  static CompletionStage<RestResponse> now(JsonValueWriter result) {
    return CompletableFuture.completedFuture(new RestResponse.Result(result));
  }

  /** Responds with a record of the API, or a list or map of them. */
  static CompletionStage<RestResponse> of(Object result) {
    return now(out -> ApiJson.write(result, out));
  }

  static CompletionStage<RestResponse> accepted() {
    return CompletableFuture.completedFuture(new RestResponse.Accepted());
  }

  static CompletionStage<RestResponse> bool(CompletionStage<Boolean> stage) {
    return later(stage, (value, out) -> out.writeBoolean(value));
  }

  /** Writes a result of an endpoint as JSON. */
  @FunctionalInterface
  interface Writer<T> {
    void write(T value, JsonGenerator out) throws IOException;
  }

  static <T> CompletionStage<RestResponse> later(CompletionStage<T> stage, Writer<T> writer) {
    return stage.thenApply(value -> new RestResponse.Result(out -> writer.write(value, out)));
  }

  /** Starts work that may warn, and responds with any {@code warnings} beside its result. */
  static <T> CompletionStage<RestResponse> withWarnings(
      Function<Consumer<String>, CompletionStage<T>> work) {
    return withWarnings(work, List.of());
  }

  /** Also responds with the {@code missing_shards} that the list has by then. */
  static <T> CompletionStage<RestResponse> withWarnings(
      Function<Consumer<String>, CompletionStage<T>> work, List<Integer> missing) {
    var warnings = new CopyOnWriteArrayList<String>();
    return later(
        work.apply(warnings::add),
        (result, out) -> {
          ApiJson.write(result, out);
          if (!warnings.isEmpty()) {
            out.writeFieldName("warnings");
            ApiJson.write(warnings, out);
          }
          if (!missing.isEmpty()) {
            out.writeFieldName("missing_shards");
            ApiJson.write(missing, out);
          }
        });
  }
}
