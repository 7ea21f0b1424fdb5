package io.sampo.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.routes.RestResponse;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.Reservation;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Builds HTTP responses from results and errors: envelope, compression and status.
 *
 * @param usage the request's hardware usage, or {@code null} if it is not reported
 * @param inference holds the tokens that the request used, or {@code null}
 */
record ResponseBuilder(
    LongSupplier nanoClock,
    @Nullable HardwareUsageCounter usage,
    @Nullable InferenceContext inference) {
  /** Smaller responses are not worth compressing. */
  private static final int MIN_COMPRESSED_BYTES = 1 << 10;

  /** Largest response that is compressed in one buffer; larger ones are compressed as a stream. */
  private static final int MAX_COMPRESSED_AT_ONCE_BYTES = 4 << 20;

  private static final double NANOS_PER_SECOND = 1e9;

  private record Usage(
      @JsonInclude(Include.NON_EMPTY) Map<String, Long> hardware,
      @JsonInclude(Include.ALWAYS) @Nullable Object inference) {}

  /** The envelope of a response without a result. */
  private record Outcome(Object status, double time) {}

  HttpResponse success(HttpRequest request, RestResponse response, long start) {
    return switch (response) {
      case RestResponse.Result(var body) ->
          json(
              request,
              200,
              out -> {
                out.writeStartObject();
                out.writeFieldName("result");
                body.write(out);
                end(start, out);
              });
      case RestResponse.Pages(var first, var memory, var missing) ->
          paged(
              request,
              missing == null
                  ? first
                  : first.then(JsonFragmentWriter.of(out -> partial(missing.ids(), out))),
              memory,
              start);
      case RestResponse.Bare(var body) -> json(request, 200, body);
      case RestResponse.Accepted() -> outcome(request, 202, "accepted", start);
      case RestResponse.File(var download) -> SnapshotDownloadResponder.response(request, download);
      case RestResponse.Unchanged() -> HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED);
      case RestResponse.Text(var status, var text) ->
          HttpResponse.create()
              .withStatus(status)
              .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, text));
    };
  }

  /** Builds a JSON response from a paged result, streamed if it has more than one page. */
  private HttpResponse paged(
      HttpRequest request, JsonFragmentWriter result, Reservation memory, long start) {
    var begin =
        JsonFragmentWriter.of(out -> {
          out.writeStartObject();
          out.writeFieldName("result");
        });
    var json =
        new ChunkedJsonResponseSerializer(
            begin.then(result).then(JsonFragmentWriter.of(out -> end(start, out))), memory);
    if (!json.isComplete()) {
      return streamed(request, json.source());
    }
    var text = json.text();
    if (text.length() > MAX_COMPRESSED_AT_ONCE_BYTES
        && encoding(request, text.length()).isPresent()) {
      return streamed(request, json.source());
    }
    return json(request, 200, text);
  }

  private static HttpResponse streamed(HttpRequest request, Source<ByteString, NotUsed> text) {
    var encoding = encoding(request, Integer.MAX_VALUE);
    var chunks = text.filter(ByteString::nonEmpty);
    var body =
        encoding.isEmpty() ? chunks : new ResponseCompressor(encoding.get()).compress(chunks);
    var response =
        HttpResponse.create()
            .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_JSON, body));
    return encoding.isEmpty() ? response : encoded(response, encoding.get());
  }

  /** Converts a chunked response to a close-delimited one if the client uses HTTP/1.0. */
  static HttpResponse framedFor(HttpRequest request, HttpResponse response) {
    var entity = response.entity();
    return entity.isChunked() && request.protocol().equals(HttpProtocols.HTTP_1_0)
        ? response.withEntity(
            HttpEntities.createCloseDelimited(entity.getContentType(), entity.getDataBytes()))
        : response;
  }

  private static void partial(List<Integer> missing, JsonGenerator out) throws IOException {
    out.writeBooleanField("partial", !missing.isEmpty());
    out.writeFieldName("missing_shards");
    ApiJson.write(missing, out);
  }

  /** Writes the status, time and usage fields that follow the result, and closes the object. */
  private void end(long start, JsonGenerator out) throws IOException {
    out.writeStringField("status", "ok");
    out.writeNumberField("time", seconds(start));
    writeUsage(out);
    out.writeEndObject();
  }

  private void writeUsage(JsonGenerator out) throws IOException {
    Map<String, Long> hardware = usage == null ? Map.of() : usage.report();
    Map<String, Long> tokens = inference == null ? Map.of() : inference.tokens();
    if (hardware.isEmpty() && tokens.isEmpty()) {
      return;
    }

    var models = new LinkedHashMap<String, Object>();
    tokens.forEach((model, count) -> models.put(model, Map.of("tokens", count)));
    out.writeFieldName("usage");
    ApiJson.write(new Usage(hardware, models.isEmpty() ? null : Map.of("models", models)), out);
  }

  HttpResponse error(HttpRequest request, ErrorResponse error, long start) {
    var response = outcome(request, error.status(), Map.of("error", error.text()), start);
    return error.retryAfterSeconds().isPresent()
        ? response.addHeader(
            RawHeader.create("retry-after", Long.toString(error.retryAfterSeconds().getAsLong())))
        : response;
  }

  private HttpResponse outcome(HttpRequest request, int code, Object status, long start) {
    return json(request, code, out -> ApiJson.write(new Outcome(status, seconds(start)), out));
  }

  private double seconds(long start) {
    return (nanoClock.getAsLong() - start) / NANOS_PER_SECOND;
  }

  private static HttpResponse json(HttpRequest request, int status, JsonValueWriter body) {
    return json(request, status, ByteString.fromArrayUnsafe(body.toBytes()));
  }

  private static HttpResponse json(HttpRequest request, int status, ByteString text) {
    var encoding = encoding(request, text.length());
    var response = HttpResponse.create().withStatus(status);
    if (encoding.isEmpty()) {
      return response.withEntity(entity(text));
    }
    var compressed = new ResponseCompressor(encoding.get()).compress(text);
    return encoded(response.withEntity(entity(compressed)), encoding.get());
  }

  private static HttpResponse encoded(HttpResponse response, ContentEncoding encoding) {
    return response
        .addHeader(RawHeader.create("content-encoding", encoding.token()))
        .addHeader(RawHeader.create("vary", "accept-encoding"));
  }

  private static HttpEntity.Strict entity(ByteString text) {
    return HttpEntities.create(ContentTypes.APPLICATION_JSON, text);
  }

  private static Optional<ContentEncoding> encoding(HttpRequest request, int length) {
    return length < MIN_COMPRESSED_BYTES
        ? Optional.empty()
        : request.getHeader("accept-encoding").flatMap(h -> ContentEncoding.accepted(h.value()));
  }

  /** Returns a plain-text response, as used for authentication errors. */
  static HttpResponse plain(StatusCode status, String text) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, ByteString.fromString(text)));
  }
}
