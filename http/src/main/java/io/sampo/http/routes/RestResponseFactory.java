package io.sampo.http.routes;

import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.json.response.JsonObjectWriter;
import io.sampo.http.json.response.PagedResultWriter.Part;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class RestResponseFactory {
  private static final Logger LOG = LoggerFactory.getLogger(RestResponseFactory.class);

  private RestResponseFactory() {}

  static CompletionStage<RestResponse> now(JsonValueWriter result) {
    return CompletableFuture.completedFuture(new RestResponse.Result(result));
  }

  /** Responds with a record of the API, or a list or map of them. */
  static CompletionStage<RestResponse> result(Object result) {
    return now(out -> ApiJson.write(result, out));
  }

  /** Runs the work. With {@code wait=false}, returns "accepted" at once and only logs failures. */
  static CompletionStage<RestResponse> awaited(
      RestCall call, Supplier<CompletionStage<RestResponse>> work) {
    if (call.bool("wait", true)) {
      return work.get();
    }
    work.get()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn(
                "A background snapshot operation failed: {}", ErrorResponse.of(failure).text());
          }
        });
    return CompletableFuture.completedFuture(new RestResponse.Accepted());
  }

  static CompletionStage<RestResponse> text(int status, String text) {
    return CompletableFuture.completedFuture(new RestResponse.Text(status, text));
  }

  static Endpoint notImplemented(String feature) {
    return _ -> RejectedException.failed(new Rejection.NotImplemented(feature));
  }

  static CompletionStage<RestResponse> bool(CompletionStage<Boolean> stage) {
    return later(stage, (value, out) -> out.writeBoolean(value));
  }

  /** Like {@link #result}, for a result that is still to come. */
  static CompletionStage<RestResponse> later(CompletionStage<?> stage) {
    return later(stage, ApiJson::write);
  }

  static <T> CompletionStage<RestResponse> later(CompletionStage<T> stage, Part<T> writer) {
    return stage.thenApply(value -> new RestResponse.Result(out -> writer.write(value, out)));
  }

  /** Responds with an object that no record describes. */
  static CompletionStage<RestResponse> object(JsonObjectWriter.Writer fields) {
    return now(out -> JsonObjectWriter.object(out, fields));
  }

  static <T> CompletionStage<RestResponse> object(
      CompletionStage<T> stage, JsonObjectWriter.ItemWriter<T> fields) {
    return stage.thenCompose(value -> object(all -> fields.write(value, all)));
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
