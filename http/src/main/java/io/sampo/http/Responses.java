package io.sampo.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.collection.api.PointPages;
import io.sampo.cluster.snapshot.SnapshotsApi.Download;
import io.sampo.http.error.ErrorAnswer;
import io.sampo.http.json.JsonBody;
import io.sampo.http.json.PointWriter;
import io.sampo.http.routes.Answer;
import io.sampo.storage.model.UsageAccount;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Answers and errors as responses: envelope, compression, status.
 *
 * @param usage of the one request that is answered; {@code null} = none is told
 */
record Responses(LongSupplier nanoClock, @Nullable UsageAccount usage) {
  /** Smaller answers are not worth compressing. */
  private static final int MIN_COMPRESSED_BYTES = 1 << 10;

  /** Of a file, read and sent at a time. */
  private static final int PIECE_BYTES = 128 << 10;

  private static final double NANOS_PER_SECOND = 1e9;

  HttpResponse success(HttpRequest request, Answer answer, long start) {
    return switch (answer) {
      case Answer.Result(var body) ->
          json(
              request,
              200,
              out -> {
                out.writeStartObject();
                out.writeFieldName("result");
                body.write(out);
                end(start, out);
              });
      case Answer.Pages(var whole) when whole.more() == null ->
          success(request, new Answer.Result(out -> PointWriter.page(whole.page(), out)), start);
      case Answer.Pages(var first) ->
          HttpResponse.create()
              .withEntity(
                  HttpEntities.createChunked(ContentTypes.APPLICATION_JSON, parts(first, start)));
      case Answer.Bare(var body) -> json(request, 200, body);
      case Answer.Accepted() ->
          json(
              request,
              202,
              out -> {
                out.writeStartObject();
                out.writeStringField("status", "accepted");
                out.writeNumberField("time", seconds(start));
                out.writeEndObject();
              });
      case Answer.File(var download) ->
          HttpResponse.create()
              .withEntity(content(download))
              .addHeader(
                  RawHeader.create(
                      "content-disposition", "attachment; filename=" + quoted(download.name())));
      case Answer.Unchanged() -> HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED);
      case Answer.Text(var status, var text) ->
          HttpResponse.create()
              .withStatus(status)
              .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, text));
    };
  }

  /**
   * The same as of one page, while no more than a few parts are in memory. One that cannot be read
   * breaks the connection off: the status is long sent.
   */
  private Source<ByteString, NotUsed> parts(PointPages first, long start) {
    var begin = new Part(() -> CompletableFuture.completedStage(first), false);
    return Source.single(ByteString.fromString("{\"result\":{\"points\":["))
        .concat(
            Source.unfoldAsync(
                Optional.of(begin),
                next ->
                    next.isEmpty()
                        ? CompletableFuture.completedStage(Optional.empty())
                        : next.get()
                            .points()
                            .get()
                            .thenApply(
                                part ->
                                    Optional.of(
                                        Pair.create(
                                            Optional.ofNullable(part.more())
                                                .map(more -> new Part(more, true)),
                                            part(part, next.get().isLater(), start))))));
  }

  /**
   * What is to be written next.
   *
   * @param isLater whether there are points before
   */
  private record Part(Supplier<CompletionStage<PointPages>> points, boolean isLater) {}

  private ByteString part(PointPages part, boolean isLater, long start) {
    JsonBody array = out -> PointWriter.records(part.page().points(), out);
    var bytes = ByteString.fromArrayUnsafe(array.toBytes());
    var points = bytes.slice(1, bytes.size() - 1); // without the brackets
    var text = isLater && !points.isEmpty() ? ByteString.fromString(",").concat(points) : points;
    if (part.more() != null) {
      return text;
    }
    JsonBody next = out -> PointWriter.offset(part.page().next(), out);
    JsonBody rest =
        out -> {
          out.writeStartObject();
          end(start, out);
        };
    return text.concat(ByteString.fromString("],\"next_page_offset\":"))
        .concat(ByteString.fromArrayUnsafe(next.toBytes()))
        .concat(ByteString.fromString("},"))
        .concat(ByteString.fromArrayUnsafe(rest.toBytes()).drop(1)); // without its first brace
  }

  /** What follows the result in the envelope. */
  private void end(long start, JsonGenerator out) throws IOException {
    out.writeStringField("status", "ok");
    out.writeNumberField("time", seconds(start));
    if (usage != null && !usage.sums().isEmpty()) {
      out.writeObjectFieldStart("usage");
      out.writeObjectFieldStart("hardware");
      for (var sum : usage.sums().entrySet()) {
        out.writeNumberField(sum.getKey().label(), sum.getValue());
      }
      out.writeEndObject();
      out.writeNullField("inference");
      out.writeEndObject();
    }
    out.writeEndObject();
  }

  HttpResponse error(HttpRequest request, ErrorAnswer error, long start) {
    var response =
        json(
            request,
            error.status(),
            out -> {
              out.writeStartObject();
              out.writeObjectFieldStart("status");
              out.writeStringField("error", error.text());
              out.writeEndObject();
              out.writeNumberField("time", seconds(start));
              out.writeEndObject();
            });
    return error.retryAfterSeconds().isPresent()
        ? response.addHeader(
            RawHeader.create("retry-after", Long.toString(error.retryAfterSeconds().getAsLong())))
        : response;
  }

  /** Opened when somebody takes it, and closed when it is sent or nobody wants the rest. */
  private static ResponseEntity content(Download download) {
    return HttpEntities.create(
        ContentTypes.APPLICATION_OCTET_STREAM,
        download.sizeBytes(),
        StreamConverters.fromInputStream(download.content()::get, PIECE_BYTES));
  }

  /** Headers hold ASCII alone; who asked knows the name anyway. */
  private static String quoted(String name) {
    return '"' + name.replaceAll("[^ -~]|[\"\\\\]", "_") + '"';
  }

  private double seconds(long start) {
    return (nanoClock.getAsLong() - start) / NANOS_PER_SECOND;
  }

  private static HttpResponse json(HttpRequest request, int status, JsonBody body) {
    var bytes = body.toBytes();
    var encoding = encoding(request, bytes.length);
    var response = HttpResponse.create().withStatus(status);
    if (encoding.isEmpty()) {
      return response.withEntity(entity(bytes));
    }
    return response
        .withEntity(entity(encoding.get().encode(bytes)))
        .addHeader(RawHeader.create("content-encoding", encoding.get().token()))
        .addHeader(RawHeader.create("vary", "accept-encoding"));
  }

  /** Shares the array, which nobody writes to any more. */
  private static HttpEntity.Strict entity(byte[] bytes) {
    return HttpEntities.create(ContentTypes.APPLICATION_JSON, ByteString.fromArrayUnsafe(bytes));
  }

  private static Optional<Encodings> encoding(HttpRequest request, int length) {
    return length < MIN_COMPRESSED_BYTES
        ? Optional.empty()
        : request.getHeader("accept-encoding").flatMap(h -> Encodings.accepted(h.value()));
  }

  /** Who is not let in is told so in plain text. */
  static HttpResponse plain(StatusCode status, String text) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(ContentTypes.NO_CONTENT_TYPE, ByteString.fromString(text)));
  }
}
