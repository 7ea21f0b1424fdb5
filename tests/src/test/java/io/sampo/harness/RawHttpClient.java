package io.sampo.harness;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A raw HTTP/1.1 client that sends targets and headers verbatim. The JDK client rejects paths such
 * as {@code /index/a[].b}, and some tests need malformed requests. Uses one connection with one
 * request at a time. Not thread-safe.
 */
public final class RawHttpClient implements Closeable {
  private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(2);
  private static final int CONNECT_MILLIS = 5_000;

  /** An HTTP response, with lower-case header names. */
  public record Reply(int status, Map<String, String> headers, byte[] body) {
    public String text() {
      return new String(body, StandardCharsets.UTF_8);
    }
  }

  private final String host;
  private final int port;
  private Duration responseLimit = RESPONSE_LIMIT;
  private @Nullable Socket socket;
  private @Nullable InputStream in;

  public RawHttpClient(URI base) {
    this.host = base.getHost();
    this.port = base.getPort();
  }

  /** Sends a JSON request with no additional headers. */
  public Reply send(String method, String target, Optional<String> body) throws IOException {
    return send(method, target, Map.of("Content-Type", "application/json"), body);
  }

  /** Sends a request, retrying once if the server had closed the keep-alive connection. */
  public Reply send(
      String method, String target, Map<String, String> headers, Optional<String> body)
      throws IOException {
    return sendBytes(
        method, target, headers, body.map(text -> text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Sends a request with a binary body. */
  public Reply sendBytes(
      String method, String target, Map<String, String> headers, Optional<byte[]> bytes)
      throws IOException {
    boolean reused = socket != null;
    try {
      return exchange(method, target, headers, bytes);
    } catch (IOException e) {
      close();
      if (!reused) {
        throw e;
      }
      return exchange(method, target, headers, bytes);
    }
  }

  /** Sends a request exactly once, on a new connection if the server has closed the last one. */
  Reply sendOnce(
      String method,
      String target,
      Map<String, String> headers,
      Optional<byte[]> body,
      Duration limit)
      throws IOException {
    responseLimit = limit;
    if (socket != null && !isOpen(socket.getChannel())) {
      close();
    }
    return exchange(method, target, headers, body);
  }

  private static boolean isOpen(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      int read = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return read == 0;
    } catch (IOException _) {
      return false;
    }
  }

  private Reply exchange(
      String method, String target, Map<String, String> headers, Optional<byte[]> body)
      throws IOException {
    var connection = socket;
    if (connection == null) {
      connection = SocketChannel.open().socket();
      connection.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
      connection.setTcpNoDelay(true);
      socket = connection;
      in = new BufferedInputStream(connection.getInputStream());
    }
    connection.setSoTimeout((int) responseLimit.toMillis());
    var head = new StringBuilder();
    head.append(method).append(' ').append(target).append(" HTTP/1.1\r\n");
    head.append("Host: ").append(host).append(':').append(port).append("\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    body.ifPresent(bytes -> head.append("Content-Length: ").append(bytes.length).append("\r\n"));
    head.append("\r\n");
    var out = connection.getOutputStream();
    var request = new ByteArrayOutputStream();
    request.writeBytes(head.toString().getBytes(StandardCharsets.UTF_8));
    body.ifPresent(request::writeBytes);
    request.writeTo(out);
    out.flush();
    return receive(method);
  }

  private Reply receive(String method) throws IOException {
    var statusLine = line();
    int status = Integer.parseInt(statusLine.split(" ", 3)[1]);
    var headers = new LinkedHashMap<String, String>();
    for (var line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    var body = method.equals("HEAD") ? new byte[0] : body(headers);
    if ("close".equalsIgnoreCase(headers.get("connection"))) {
      close();
    }
    return new Reply(status, headers, body);
  }

  private byte[] body(Map<String, String> headers) throws IOException {
    if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
      var body = new ByteArrayOutputStream();
      for (int size = chunkSize(); size > 0; size = chunkSize()) {
        body.writeBytes(exactly(size));
        line();
      }
      line();
      return body.toByteArray();
    }
    return exactly(Integer.parseInt(headers.getOrDefault("content-length", "0")));
  }

  private int chunkSize() throws IOException {
    return Integer.parseInt(line().split(";", 2)[0].strip(), 16);
  }

  private byte[] exactly(int length) throws IOException {
    var bytes = input().readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("closed within the body");
    }
    return bytes;
  }

  private String line() throws IOException {
    var line = new ByteArrayOutputStream();
    for (int c = input().read(); c != '\n'; c = input().read()) {
      if (c < 0) {
        throw new EOFException("closed before the answer was complete");
      }
      line.write(c);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }

  private InputStream input() throws IOException {
    var input = in;
    if (input == null) {
      throw new EOFException("not connected");
    }
    return input;
  }

  @Override
  public void close() throws IOException {
    var connection = socket;
    socket = null;
    in = null;
    if (connection != null) {
      connection.close();
    }
  }
}
