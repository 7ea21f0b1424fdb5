package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.SnapshotsApi.Download;
import io.sampo.cluster.api.backup.SnapshotsApi.Stored;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotDownloadResponderTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final byte[] CONTENT = "0123456789".getBytes(StandardCharsets.US_ASCII);
  private static final Stored STORED =
      new Stored(
          Instant.EPOCH,
          (offset, length) -> new ByteArrayInputStream(CONTENT, (int) offset, (int) length));

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  private static HttpResponse get(@Nullable Stored stored, String... headers) {
    var request = HttpRequest.GET("/");
    for (int i = 0; i < headers.length; i += 2) {
      request = request.addHeader(RawHeader.create(headers[i], headers[i + 1]));
    }
    return SnapshotDownloadResponder.response(
        request,
        new Download("a", CONTENT.length, () -> new ByteArrayInputStream(CONTENT), stored));
  }

  private static String header(HttpResponse response, String name) {
    return response.getHeader(name).map(HttpHeader::value).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "bytes=4-, 206, bytes 4-9/10, 456789",
    "bytes=0-0, 206, bytes 0-0/10, 0",
    "bytes=8-99999999999999999999, 206, bytes 8-9/10, 89",
    "bytes=-3, 206, bytes 7-9/10, 789",
    "bytes=-30, 206, bytes 0-9/10, 0123456789",
    "bytes=10-, 416, bytes */10, ''",
    "bytes=-0, 416, bytes */10, ''",
    "'bytes=0-1,4-5', 200, '', 0123456789",
    "lines=1-2, 200, '', 0123456789"
  })
  void oneByteRangeIsServed(String range, int status, String contentRange, String body) {
    var response = get(STORED, "range", range);

    assertThat(response.status().intValue()).isEqualTo(status);
    assertThat(header(response, "content-range")).isEqualTo(contentRange);
    var entity = response.entity().toStrict(30_000, SYSTEM).toCompletableFuture().join();
    assertThat(entity.getData().utf8String()).isEqualTo(body);
  }

  @Test
  void aRangeOfOtherContentGetsTheWholeFile() {
    var first = get(STORED);
    for (var validator : new String[] {header(first, "etag"), header(first, "last-modified")}) {
      assertThat(get(STORED, "range", "bytes=4-", "if-range", validator).status().intValue())
          .isEqualTo(206);
    }
    assertThat(get(STORED, "range", "bytes=4-", "if-range", "\"old\"").status().intValue())
        .isEqualTo(200);
    assertThat(get(null, "range", "bytes=4-").status().intValue()).isEqualTo(200);
  }
}
