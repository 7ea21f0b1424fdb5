package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.broken;
import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests S3 behavior that the test bucket lacks: throttling, broken connections and archived
 * objects.
 */
class S3SnapshotStoreTest {
  private static final HttpHandler SLOW_DOWN = reply(503, error("SlowDown"));
  private static final byte[] CONTENT = "abc".getBytes(StandardCharsets.US_ASCII);

  private static final StoredFile SEEN = new StoredFile("a", 3, Instant.EPOCH, false, "v1");

  @BeforeAll
  static void disableInstanceMetadata() {
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @TempDir Path folder = Path.of(".");

  private static String error(String code) {
    return "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, code);
  }

  private static SnapshotStore store(ScriptedServer server) {
    return store(server, HttpConnector.DEFAULT);
  }

  private static SnapshotStore store(ScriptedServer server, HttpConnector connector) {
    var endpoint = URI.create("http://" + LoopbackNames.WITH_UNDERSCORE + ":" + server.port());
    return store(endpoint, false, connector);
  }

  private static SnapshotStore store(URI endpoint, boolean hasBucket, HttpConnector connector) {
    var settings =
        new S3BucketSettings(
            "b",
            "",
            "us-east-1",
            new S3Credentials.Keys("key", "secret", Optional.of("token")),
            Optional.of(endpoint),
            hasBucket,
            S3Encryption.DEFAULT);
    return settings.open(connector, Duration.ofNanos(1), _ -> {});
  }

  @Test
  void aThrottledUploadIsRetriedWithItsDigestAndSessionToken() throws IOException {
    try (var server =
        new ScriptedServer(SLOW_DOWN, SLOW_DOWN, SLOW_DOWN, SLOW_DOWN, SLOW_DOWN, reply(200, ""))) {
      store(server).add(Files.write(folder.resolve("file"), CONTENT), "a");

      assertThat(server.headers("Content-MD5")).hasSize(6).containsOnly("kAFQmDzST7DWlj99KOF/cg==");
      assertThat(server.headers("X-Amz-Security-Token")).containsOnly("token");
      assertThat(server.headers("Host")).allMatch(host -> host.startsWith("node_1.test:"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostUploadStartsAgain(boolean hasCode) throws IOException {
    var started = reply(200, "<Result><UploadId>u</UploadId></Result>");
    var lost = reply(404, hasCode ? error("NoSuchUpload") : "");
    try (var server = new ScriptedServer(started, lost, lost, started, reply(200, "<Result/>"))) {
      store(server).add(Files.write(folder.resolve("file"), new byte[(16 << 20) + 1]), "a");

      assertThat(server.requests())
          .map(ScriptedServer.Request::method)
          .containsExactly("POST", "PUT", "DELETE", "POST", "PUT", "PUT", "POST");
    }
  }

  @Test
  void everyPartOfALargeUploadHasADigest() throws IOException {
    try (var server =
        new ScriptedServer(
            reply(200, "<Result><UploadId>u</UploadId></Result>"),
            reply(200, ""),
            reply(200, ""),
            reply(200, "<Result/>"))) {
      store(server).add(Files.write(folder.resolve("file"), new byte[(16 << 20) + 1]), "a");

      assertThat(server.headers("Content-MD5").subList(1, 3))
          .containsExactly("LHq4Wokyg+mMkx6VEa3Rgg==", "k7iFrf4NoInN9jSQT9WfcQ==");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "204, DONE",
    "404, DONE",
    "429, FAILED",
    "500, FAILED",
    "503, FAILED",
    "502, UNKNOWN",
    "504, UNKNOWN"
  })
  void attemptsRemovalOnce(int status, SnapshotStore.Removal outcome) throws IOException {
    try (var server = new ScriptedServer(reply(status, ""))) {
      assertThat(store(server).tryRemove("a")).isEqualTo(outcome);
      assertThat(server.headers("Host")).containsExactly("node_1.test:" + server.port());
    }
  }

  @Test
  void distinguishesDeniedFromUnconfirmedRemoval() throws IOException {
    try (var server = new ScriptedServer(reply(403, error("AccessDenied")), _ -> {})) {
      assertThatThrownBy(() -> store(server).tryRemove("a")).hasMessageContaining("AccessDenied");
      assertThat(store(server).tryRemove("a")).isEqualTo(SnapshotStore.Removal.UNKNOWN);
    }
  }

  @Test
  void reportsUnusableConnectorWithoutRetrying() throws IOException {
    var attempts = new ArrayList<URI>();
    HttpConnector connector =
        url -> {
          attempts.add(url);
          throw new IOException("invalid proxy");
        };
    try (var server = new ScriptedServer(reply(200, ""))) {
      assertThatThrownBy(() -> store(server, connector).write("a", CONTENT))
          .hasMessageContaining("invalid proxy");
      assertThat(attempts).hasSize(1);
    }
  }

  @Test
  void retriesAreBounded() throws IOException {
    try (var server = new ScriptedServer(SLOW_DOWN)) {
      assertThatThrownBy(() -> store(server).write("a", CONTENT)).hasMessageContaining("503");
      assertThat(server.requests()).hasSize(BucketRetrier.MAX_ATTEMPTS);
    }
  }

  @Test
  void aBrokenDownloadContinuesInTheSameObject() throws IOException {
    try (var server =
            new ScriptedServer(
                broken(200, "0123", 10, "ETag", "\"v1\""),
                SLOW_DOWN,
                broken(206, "45", 6, "Content-Range", "bytes 4-9/10"),
                reply(206, "6789", "Content-Range", "bytes 6-9/10"));
        var in = store(server).read("a")) {
      assertThat(in).hasContent("0123456789");
      assertThat(server.headers("Range"))
          .containsExactly("null", "bytes=4-9", "bytes=4-9", "bytes=6-9");
      assertThat(server.headers("If-Match").getLast()).isEqualTo("\"v1\"");
    }
  }

  @Test
  void aDownloadIsNotContinuedWithAnotherPartThanItAskedFor() throws IOException {
    try (var server = new ScriptedServer(broken(200, "0123", 10), reply(200, "0123456789"));
        var in = store(server).read("a")) {
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("does not serve byte ranges");
    }
  }

  @Test
  void aListingFollowsItsPages() throws IOException {
    var page =
        "<ListBucketResult><Contents><Key>%s</Key><Size>1</Size>"
            + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>%s</ListBucketResult>";
    try (var server =
        new ScriptedServer(
            reply(200, page.formatted("f/b", "<NextContinuationToken>t</NextContinuationToken>")),
            reply(200, page.formatted("f/a", "")))) {
      assertThat(store(server).list("f"))
          .extracting(StoredFile::name)
          .containsExactly("f/a", "f/b");
      assertThat(server.requests().getLast().toString()).contains("continuation-token=t");
    }
  }

  @Test
  void archivedObjectsAreMarkedAndReadingThemSaysWhatToDo() throws IOException {
    var object =
        "<Contents><Key>%s</Key><Size>1</Size><StorageClass>%s</StorageClass>"
            + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>";
    var listing =
        object.formatted("a", "GLACIER")
            + object.formatted("b", "DEEP_ARCHIVE")
            + object.formatted("c", "GLACIER_IR");
    try (var server =
        new ScriptedServer(
            reply(200, "<ListBucketResult>" + listing + "</ListBucketResult>"),
            reply(403, error("InvalidObjectState")))) {
      var store = store(server);

      assertThat(store.list(""))
          .extracting(StoredFile::archived)
          .containsExactly(true, true, false);
      assertThatThrownBy(() -> store.read("a")).hasMessageContaining("a is archived in s3://b");
    }
  }

  @Test
  void deletingAMissingKeySucceedsUnlessTheBucketIsMissing() throws IOException {
    try (var server =
        new ScriptedServer(reply(404, error("NoSuchKey")), reply(404, error("NoSuchBucket")))) {
      store(server).remove("a");

      assertThatThrownBy(() -> store(server).remove("a")).hasMessageContaining("NoSuchBucket");
      assertThatThrownBy(() -> store(server).tryRemove("a")).hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void aLateWriteDoesNotReplaceANewerFile() throws IOException {
    try (var server =
        new ScriptedServer(
            reply(503, ""), reply(412, ""), reply(200, "", "ETag", "v2", "Content-Length", "3"))) {
      assertThat(store(server).replace(SEEN, CONTENT)).isFalse();
      assertThat(server.headers("If-Match")).containsExactly("v1", "v1", "null");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 412, 501})
  void aServiceWithoutConditionalWritesGetsAPlainOne(int status) throws IOException {
    try (var server =
        new ScriptedServer(
            reply(status, ""),
            reply(200, "", "ETag", "v1", "Content-Length", "3"),
            reply(200, ""))) {
      assertThat(store(server).replace(SEEN, CONTENT)).isTrue();
      assertThat(server.headers("If-Match")).containsExactly("v1", "null", "null");
      assertThat(server.headers("Content-MD5").getLast()).isNotEqualTo("null");
    }
  }

  @Test
  void aWriteThatMeetsAnotherKeepsItsCondition() throws IOException {
    var conflict = reply(409, error("ConditionalRequestConflict"));
    var changed = reply(200, "", "ETag", "v2", "Content-Length", "3");
    try (var server = new ScriptedServer(conflict, reply(412, ""), changed)) {
      assertThat(store(server).replace(SEEN, CONTENT)).isFalse();
      assertThat(server.headers("If-Match")).containsExactly("v1", "v1", "null");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, /b/b/a%20z, /b",
    "/s3/, false, /s3/b/b/a%20z, /s3/b",
    "'', true, /b/a%20z, /",
    "/, true, /b/a%20z, /",
    "/b, true, /b/b/a%20z, /b"
  })
  void thePathNamesTheBucketUnlessTheEndpointDoes(
      String base, boolean hasBucket, String object, String listing) throws IOException {
    try (var server = new ScriptedServer(reply(200, ""), reply(200, "<ListBucketResult/>"))) {
      var store = store(URI.create(server.url() + base), hasBucket, HttpConnector.DEFAULT);

      store.write("b/a z", CONTENT);
      assertThat(store.list("b")).isEmpty();

      assertThat(server.requests())
          .map(request -> request.target().getRawPath())
          .containsExactly(object, listing);
    }
  }

  @Test
  void aRejectedUploadIsReportedWithItsCode() throws IOException {
    var denied = reply(403, "<Error><Code>QuotaExceeded</Code></Error>");
    try (var server = new ScriptedServer(denied, SLOW_DOWN, reply(403, ""))) {
      assertThatThrownBy(() -> store(server).write("a", new byte[2 << 20]))
          .hasMessageEndingWith("403: QuotaExceeded");
      assertThatThrownBy(() -> store(server).write("a", new byte[2 << 20]))
          .hasMessageEndingWith("403: no reason is given");
      assertThat(server.headers("Expect")).containsExactly("null", "null", "100-continue");
    }
  }
}
