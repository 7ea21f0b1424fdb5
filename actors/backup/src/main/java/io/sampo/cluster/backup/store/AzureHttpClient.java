package io.sampo.cluster.backup.store;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.core.util.CoreUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adapts {@link BucketHttp} to Microsoft's libraries. Requests run on the caller's thread. */
final class AzureHttpClient implements HttpClient {
  private static final String STREAMING_KEY = "sampo-streaming";

  /** The context of a request whose successful response is not read into memory. */
  static final Context STREAMING = new Context(STREAMING_KEY, true);

  /** A page of a listing has at most 5,000 names of 1,024 characters. */
  private static final int MAX_BUFFERED_BYTES = 64 << 20;

  private final BucketHttp.Sender http;

  AzureHttpClient(BucketHttp.Sender http) {
    this.http = http;
  }

  @Override
  public Mono<HttpResponse> send(HttpRequest request) {
    return Mono.fromSupplier(() -> sendSync(request, Context.NONE));
  }

  @Override
  public HttpResponse sendSync(HttpRequest request, Context context) {
    var headers =
        request.getHeaders().stream().map(it -> Map.entry(it.getName(), it.getValue())).toList();
    var data = request.getBodyAsBinaryData();
    var body =
        data == null
            ? null
            : new BucketHttp.Body(
                data.getLength() == null ? -1 : data.getLength(),
                out -> data.toStream().transferTo(out));
    try {
      var url = URI.create(request.getUrl().toString());
      var response = http.send(request.getHttpMethod().name(), url, headers, body);
      var content =
          response.status() < 300 && context.getData(STREAMING_KEY).isPresent()
              ? BinaryData.fromStream(response.content())
              : buffer(response.content());
      return new ResponseAdapter(request, response, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static BinaryData buffer(InputStream content) throws IOException {
    try (content) {
      var bytes = content.readNBytes(MAX_BUFFERED_BYTES);
      if (content.read() >= 0) {
        throw BucketException.ofSettings("its response is too large");
      }
      return BinaryData.fromBytes(bytes);
    }
  }

  private static final class ResponseAdapter extends HttpResponse {
    private final int status;
    private final HttpHeaders headers;
    private final BinaryData content;

    ResponseAdapter(HttpRequest request, BucketHttp.Response response, BinaryData content) {
      super(request);
      status = response.status();
      headers = new HttpHeaders(response.headers());
      this.content = content;
    }

    @Override
    public int getStatusCode() {
      return status;
    }

    @Override
    @SuppressWarnings("deprecation") // the method is abstract
    public String getHeaderValue(String name) {
      return headers.getValue(HttpHeaderName.fromString(name));
    }

    @Override
    public HttpHeaders getHeaders() {
      return headers;
    }

    @Override
    public BinaryData getBodyAsBinaryData() {
      return content;
    }

    @Override
    public Flux<ByteBuffer> getBody() {
      return content.toFluxByteBuffer();
    }

    @Override
    public Mono<byte[]> getBodyAsByteArray() {
      return Mono.fromSupplier(content::toBytes);
    }

    @Override
    public Mono<String> getBodyAsString() {
      var type = headers.getValue(HttpHeaderName.CONTENT_TYPE);
      return getBodyAsByteArray().map(bytes -> CoreUtils.bomAwareToString(bytes, type));
    }

    @Override
    public Mono<String> getBodyAsString(Charset charset) {
      return getBodyAsByteArray().map(bytes -> new String(bytes, charset));
    }
  }
}
