package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Tests the HTTP clients of all buckets with an upload that no socket's buffer can hold. */
@ExtendWith(LoopbackOnly.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UploadWatchdogTest {
  private static final long BODY_BYTES = 1L << 40;
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  /** Leaves a busy machine time for a handshake. */
  private static final Duration GENEROUS = Duration.ofSeconds(2);

  private static final String PASSWORD = "password";

  enum Client {
    GCS_AND_AZURE,
    S3
  }

  @ParameterizedTest
  @EnumSource
  void endsAnUploadThatIsNotRead(Client client) throws IOException {
    try (var server = new ServerSocket(0, 1, LOOPBACK)) {
      var url = URI.create("http://127.0.0.1:" + server.getLocalPort());

      assertThatThrownBy(() -> upload(client, HttpConnector.DEFAULT, url, Duration.ofMillis(100)))
          .isInstanceOf(SocketTimeoutException.class)
          .hasMessage("Write timed out");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void continuesOverTlsUntilTheServerStopsReading(Client client, @TempDir Path folder)
      throws Exception {
    var tls = selfSigned(folder.resolve("keys"));
    HttpConnector connector =
        url -> {
          var connection = (HttpsURLConnection) HttpConnector.DEFAULT.open(url);
          connection.setSSLSocketFactory(tls.getSocketFactory());
          return connection;
        };
    try (var server = tls.getServerSocketFactory().createServerSocket(0, 1, LOOPBACK)) {
      var url = URI.create("https://127.0.0.1:" + server.getLocalPort());
      var upload = new FutureTask<>(() -> upload(client, connector, url, GENEROUS));
      Thread.ofPlatform().start(upload);

      try (var socket = server.accept()) {
        for (int step = 0; step < 25; step++) {
          socket.getInputStream().skipNBytes(2 << 20);
          assertThatThrownBy(() -> upload.get(GENEROUS.toMillis() / 10, TimeUnit.MILLISECONDS))
              .isInstanceOf(TimeoutException.class);
        }

        var stall = assertThatThrownBy(upload::get).cause().actual();
        assertThat(stall).hasMessage("Write timed out");
        assertThat(stall.getSuppressed()).singleElement().isInstanceOf(IOException.class);
        assertThatThrownBy(() -> socket.getInputStream().skipNBytes(BODY_BYTES))
            .as("the client has closed the connection")
            .isInstanceOf(IOException.class);
      }
    }
  }

  /** Returns the status of the response. */
  private static int upload(Client client, HttpConnector connector, URI url, Duration timeout)
      throws IOException {
    return switch (client) {
      case GCS_AND_AZURE -> {
        var body = new BucketHttp.Body(BODY_BYTES, out -> endless().transferTo(out));
        yield new BucketHttp(connector, timeout).send("PUT", url, List.of(), body).status();
      }
      case S3 -> {
        var head =
            SdkHttpRequest.builder()
                .method(SdkHttpMethod.PUT)
                .uri(url)
                .putHeader("Content-Length", String.valueOf(BODY_BYTES));
        var request =
            HttpExecuteRequest.builder()
                .request(head.build())
                .contentStreamProvider(UploadWatchdogTest::endless);
        try (var http = AwsHttpClient.create(connector, timeout)) {
          yield http.prepareRequest(request.build()).call().httpResponse().statusCode();
        }
      }
    };
  }

  private static InputStream endless() {
    return new InputStream() {
      @Override
      public int read() {
        return 0;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) {
        return length;
      }
    };
  }

  /** Returns a context that presents and trusts a new certificate for the loopback address. */
  private static SSLContext selfSigned(Path file) throws Exception {
    var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    var command = new ArrayList<>(List.of(keytool, "-genkeypair", "-keyalg", "EC"));
    command.addAll(List.of("-dname", "CN=test", "-ext", "san=ip:127.0.0.1"));
    command.addAll(List.of("-keystore", file.toString(), "-storepass", PASSWORD));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    var store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }
}
