package io.sampo.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.entity.mime.MultipartEntityBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends each request exactly once, with its target verbatim. The JDK's client repeats some, and
 * rejects paths such as {@code /index/a[].b}. Thread-safe.
 */
public final class Http {
  /** Far below the server's idle timeout, which could otherwise cut off a request. */
  private static final TimeValue MAX_IDLE = TimeValue.ofSeconds(1);

  /** A connection is checked before each use, because its server may have been restarted. */
  private static final PoolingHttpClientConnectionManager POOL =
      PoolingHttpClientConnectionManagerBuilder.create()
          .setMaxConnTotal(Integer.MAX_VALUE)
          .setMaxConnPerRoute(Integer.MAX_VALUE)
          .setDefaultConnectionConfig(
              ConnectionConfig.custom()
                  .setConnectTimeout(Timeout.ofSeconds(5))
                  .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
                  .build())
          .build();

  private static final HttpClient CLIENT = HttpClients.createMinimal(POOL);

  /** A response, with lower-case header names. */
  public record Reply(int status, Map<String, String> headers, byte[] body) {
    public String text() {
      return new String(body, UTF_8);
    }
  }

  private Http() {}

  static Response send(URI server, Request request) {
    var upload = request.upload();
    var content =
        upload == null
            ? new ByteArrayEntity(request.body().getBytes(UTF_8), ContentType.APPLICATION_JSON)
            : MultipartEntityBuilder.create().addBinaryBody("snapshot", upload).build();
    try {
      var reply = send(server, request, content);
      var text = reply.text();
      InternalErrors.note(request.method() + " " + request.target(), reply.status(), text);
      return new Response(request, reply.status(), reply.headers(), text, false);
    } catch (IOException e) {
      return new Response(
          request, e instanceof ConnectException ? Response.UNSENT : Response.LOST, e.toString());
    }
  }

  /** Sends any bytes, which have no content type unless the headers name one. */
  public static Reply send(
      URI server, String method, String target, Map<String, String> headers, byte[] body)
      throws IOException {
    var request =
        new Request(method, method, target, headers, "", null, Waits.LIMIT, Request.ANY_PEER);
    return send(server, request, new ByteArrayEntity(body, null));
  }

  private static Reply send(URI server, Request request, HttpEntity content) throws IOException {
    var host = HttpHost.create(server);
    var message = new BasicClassicHttpRequest(request.method(), host, request.target());
    request.headers().forEach(message::addHeader);
    message.setEntity(content.getContentLength() == 0 ? null : content);
    var context = HttpClientContext.create();
    context.setRequestConfig(
        RequestConfig.custom().setResponseTimeout(Timeout.of(request.limit())).build());
    POOL.closeIdle(MAX_IDLE);
    return CLIENT.execute(host, message, context, Http::read);
  }

  private static Reply read(ClassicHttpResponse response) throws IOException {
    var headers = new HashMap<String, String>();
    for (var header : response.getHeaders()) {
      headers.put(header.getName().toLowerCase(Locale.ROOT), header.getValue());
    }
    var content = response.getEntity();
    var body = content == null ? new byte[0] : content.getContent().readAllBytes();
    return new Reply(response.getCode(), headers, body);
  }
}
