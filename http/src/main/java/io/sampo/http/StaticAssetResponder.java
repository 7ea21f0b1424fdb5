package io.sampo.http;

import static io.sampo.cluster.socket.Requests.header;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.stream.javadsl.Compression;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to requests below {@code /dashboard} with {@link StaticAssetProvider}. Thread-safe. */
final class StaticAssetResponder {
  private static final Logger LOG = LoggerFactory.getLogger(StaticAssetResponder.class);
  private static final String ROOT = "dashboard";
  private static final int CHUNK_BYTES = 32 << 10;

  /**
   * Maximum number of concurrent downloads. Downloads need no API key, and each one holds an open
   * file and a compressor.
   */
  private static final int MAX_DOWNLOADS = 128;

  /** Matches a safe path segment: no hidden file, parent folder or encoded separator. */
  private static final Pattern SEGMENT = Pattern.compile("(?!\\.)[^/\\\\\\p{Cntrl}]{1,255}");

  private static final List<HttpHeader> HEADERS =
      List.of(
          RawHeader.create("cache-control", "no-cache"),
          RawHeader.create("vary", "accept-encoding"),
          RawHeader.create("x-content-type-options", "nosniff"),
          RawHeader.create("x-frame-options", "DENY"),
          RawHeader.create("referrer-policy", "no-referrer"));

  /**
   * Security headers that are sent only with the bundled dashboard. They could break a web
   * application that the operator supplies.
   */
  private static final List<HttpHeader> STRICT_HEADERS =
      List.of(
          RawHeader.create(
              "content-security-policy",
              "default-src 'self'; img-src 'self' data: blob:; object-src 'none'; base-uri 'none';"
                  + " form-action 'none'; frame-ancestors 'none'"),
          RawHeader.create("cross-origin-resource-policy", "same-origin"));

  private final StaticAssetProvider content;
  private final Executor blocking;
  private final AtomicInteger downloads = new AtomicInteger();

  StaticAssetResponder(StaticAssetProvider content, Executor blocking) {
    this.content = content;
    this.blocking = blocking;
  }

  static boolean handles(HttpRequest request, List<String> path) {
    return !path.isEmpty()
        && path.getFirst().equals(ROOT)
        && (request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD));
  }

  CompletionStage<HttpResponse> respond(HttpRequest request, List<String> path) {
    return CompletableFuture.supplyAsync(
        () ->
            lookUp(request, path.subList(1, path.size()))
                .addHeaders(HEADERS)
                .addHeaders(content.isBundled() ? STRICT_HEADERS : List.of()),
        blocking);
  }

  private HttpResponse lookUp(HttpRequest request, List<String> segments) {
    boolean endsInSlash = request.getUri().getPathString().endsWith("/");
    // Redirect to add a trailing slash, which the bundled dashboard's relative links need. Other
    // content is not redirected: Qdrant's web UI finds the API only without the slash.
    if (segments.isEmpty() && !endsInSlash && content.isBundled()) {
      return status(StatusCodes.FOUND).addHeader(RawHeader.create("location", ROOT + "/"));
    }
    if (!segments.stream().allMatch(SEGMENT.asMatchPredicate())) {
      return status(StatusCodes.NOT_FOUND);
    }
    var names = new ArrayList<>(segments);
    if (segments.isEmpty() || endsInSlash) {
      names.add("index.html");
    }
    try {
      return content
          .find(String.join("/", names))
          .map(asset -> send(request, asset, contentType(names.getLast())))
          .orElseGet(() -> status(StatusCodes.NOT_FOUND));
    } catch (IOException e) {
      LOG.warn("Cannot read static content: {}", e.toString());
      return status(StatusCodes.INTERNAL_SERVER_ERROR);
    }
  }

  private HttpResponse send(
      HttpRequest request, StaticAssetProvider.Asset asset, ContentType type) {
    var tag = "\"%x-%x\"".formatted(asset.sizeBytes(), asset.version());
    // The ETag is weak, because the compressed and uncompressed responses share it.
    var response = HttpResponse.create().addHeader(RawHeader.create("etag", "W/" + tag));
    var cached = header(request, "if-none-match").orElse("");
    if (cached.contains(tag) || cached.equals("*")) {
      return response.withStatus(StatusCodes.NOT_MODIFIED);
    }
    if (downloads.get() >= MAX_DOWNLOADS) {
      return status(StatusCodes.SERVICE_UNAVAILABLE);
    }
    if (asset.sizeBytes() == 0) {
      return response.withEntity(type, ByteString.emptyByteString());
    }
    boolean acceptsGzip =
        ContentEncoding.accepted(header(request, "accept-encoding").orElse(""))
            .equals(Optional.of(ContentEncoding.GZIP));
    return acceptsGzip && type.mediaType().isCompressible()
        ? response
            .addHeader(RawHeader.create("content-encoding", "gzip"))
            .withEntity(
                HttpEntities.createChunked(
                    type, stream(asset).via(Compression.gzip(Deflater.DEFAULT_COMPRESSION))))
        : response.withEntity(HttpEntities.create(type, asset.sizeBytes(), stream(asset)));
  }

  private Source<ByteString, NotUsed> stream(StaticAssetProvider.Asset asset) {
    return StreamConverters.fromInputStream(asset.content()::call, CHUNK_BYTES)
        .watchTermination((_, done) -> {
          downloads.incrementAndGet();
          done.whenComplete((_, _) -> downloads.decrementAndGet());
          return NotUsed.getInstance();
        });
  }

  private static ContentType contentType(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "js", "mjs" -> ContentTypes.parse("text/javascript; charset=UTF-8");
      case "wasm" -> ContentTypes.parse("application/wasm");
      default -> Directives.defaultContentTypeResolver().resolve(name);
    };
  }

  private static HttpResponse status(StatusCode status) {
    return HttpResponse.create().withStatus(status);
  }
}
