package io.sampo.cluster.backup.store;

import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.LowLevelHttpRequest;
import com.google.api.client.http.LowLevelHttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adapts {@link BucketHttp} to Google's libraries. */
final class GcsHttpTransport extends HttpTransport {
  private final BucketHttp.Sender http;

  GcsHttpTransport(BucketHttp.Sender http) {
    this.http = http;
  }

  @Override
  protected LowLevelHttpRequest buildRequest(String method, String url) {
    var headers = new ArrayList<Map.Entry<String, String>>();
    return new LowLevelHttpRequest() {
      @Override
      public void addHeader(String name, String value) {
        headers.add(Map.entry(name, value));
      }

      @Override
      public LowLevelHttpResponse execute() throws IOException {
        if (getContentType() != null) {
          addHeader("Content-Type", getContentType());
        }
        if (getContentEncoding() != null) {
          addHeader("Content-Encoding", getContentEncoding());
        }
        var content = getStreamingContent();
        var body =
            content == null ? null : new BucketHttp.Body(getContentLength(), content::writeTo);
        // The library leaves semicolons in a query, where some servers take them for separators.
        var target = URI.create(url.replace(";", "%3B"));
        return new ResponseAdapter(http.send(method, target, headers, body));
      }
    };
  }

  private static final class ResponseAdapter extends LowLevelHttpResponse {
    private final BucketHttp.Response response;
    private final List<Map.Entry<String, String>> headers;

    ResponseAdapter(BucketHttp.Response response) {
      this.response = response;
      headers = List.copyOf(response.headers().entrySet());
    }

    @Override
    public InputStream getContent() {
      return response.content();
    }

    @Override
    public @Nullable String getContentEncoding() {
      return response.headers().get("Content-Encoding");
    }

    @Override
    public long getContentLength() {
      return Long.parseLong(response.headers().getOrDefault("Content-Length", "-1"));
    }

    @Override
    public @Nullable String getContentType() {
      return response.headers().get("Content-Type");
    }

    @Override
    public @Nullable String getStatusLine() {
      return null;
    }

    @Override
    public int getStatusCode() {
      return response.status();
    }

    @Override
    public @Nullable String getReasonPhrase() {
      return response.reason();
    }

    @Override
    public int getHeaderCount() {
      return headers.size();
    }

    @Override
    public String getHeaderName(int index) {
      return headers.get(index).getKey();
    }

    @Override
    public String getHeaderValue(int index) {
      return headers.get(index).getValue();
    }
  }
}
