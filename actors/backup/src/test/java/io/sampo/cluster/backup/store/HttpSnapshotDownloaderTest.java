package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpSnapshotDownloaderTest {
  @TempDir Path folder = Path.of(".");

  private String fetch(String url, @Nullable String apiKey) throws IOException {
    return fetch(url, apiKey, InetAddress.getLoopbackAddress());
  }

  private String fetch(String url, @Nullable String apiKey, InetAddress client) throws IOException {
    var guard = new DownloadGuard(client, 6333);
    var download = new HttpSnapshotDownloader(HttpConnector.DEFAULT, Duration.ofSeconds(30));
    try (var in =
        download.fetch(LenientUrlParser.parse(url).orElseThrow(), guard, apiKey, folder)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void aUrlMayHaveAnUnderscoreCredentialsAndBlanks() throws IOException {
    try (var server = new ScriptedServer(reply(200, "content"))) {
      var host = LoopbackNames.WITH_UNDERSCORE + ":" + server.port();

      assertThat(fetch("http://me:p@s+s%2F@" + host + "/my books/100%/ü?a=b c%2B#top", "key"))
          .isEqualTo("content");

      assertThat(server.requests().getFirst().target())
          .hasToString("/my%20books/100%25/%C3%BC?a=b%20c%2B");
      assertThat(server.headers("Host")).containsExactly(host);
      assertThat(server.headers("api-key")).containsExactly("key");
      var credentials = "me:p@s+s/".getBytes(StandardCharsets.US_ASCII);
      assertThat(server.headers("Authorization"))
          .containsExactly("Basic " + Base64.getEncoder().encodeToString(credentials));
    }
  }

  @Test
  void errorsContainNoSecretsAndRedirectsAreNotFollowed() throws IOException {
    try (var server = new ScriptedServer(reply(302, "", "Location", "/elsewhere"))) {
      var host = "127.0.0.1:" + server.port();
      var url = "http://me:SECRET@" + host + "/s?X-Amz-Signature=SECRET";

      assertThatThrownBy(() -> fetch(url, "SECRET"))
          .hasMessageStartingWith("Wrong input: ")
          .hasMessageEndingWith("http://" + host + "/s: it answers with status 302")
          .hasMessageNotContaining("SECRET");
      assertThatThrownBy(() -> fetch(url, "SECRET\n"))
          .hasMessageContaining("api_key contains a line break")
          .hasMessageNotContaining("SECRET");
      assertThatThrownBy(() -> fetch("http://me:SECRET@127.0.0.1:99999/", null))
          .hasMessageContaining("valid host and port")
          .hasMessageNotContaining("SECRET");
      assertThat(server.requests()).hasSize(1);
    }
  }

  @Test
  void aNameIsJudgedByItsAddressBeforeAnythingIsSent() throws IOException {
    try (var server = new ScriptedServer(reply(200, "content"))) {
      var remote = InetAddress.ofLiteral("203.0.113.9");
      for (var host : List.of(LoopbackNames.WITH_UNDERSCORE, "2130706433", "[::ffff:7f00:1]")) {
        assertThatThrownBy(() -> fetch("http://" + host + ":" + server.port(), null, remote))
            .hasMessageContaining("loopback port");
      }
      assertThat(server.requests()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ftp://me:secret@host/a, ftp://host/a",
    "http://me:se/cret@host/a?secret, http://host/a",
    "me:secret@host:9000, host:9000",
    "s3://bucket/a#secret, s3://bucket/a",
    "not a url, not a url"
  })
  void credentialsAreRemovedFromAnyText(String url, String shown) {
    assertThat(LenientUrlParser.redacted(url)).isEqualTo(shown);
  }
}
