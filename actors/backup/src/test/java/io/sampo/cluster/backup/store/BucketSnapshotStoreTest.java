package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.broken;
import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpHandler;
import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the emulators lack: throttling, broken connections and odd responses. */
@ExtendWith(LoopbackOnly.class)
@Timeout(60)
class BucketSnapshotStoreTest {
  enum Cloud {
    GCS,
    AZURE
  }

  private static final byte[] CONTENT = "abc".getBytes(UTF_8);
  private static final String CONTENT_MD5 = "kAFQmDzST7DWlj99KOF/cg==";
  private static final int PART = 16 << 20;
  private static final HttpHandler BUSY = reply(503, "");
  private static final HttpHandler SILENT = _ -> {};
  private static final HttpHandler CREATED = reply(201, "{}");
  private static final HttpHandler SESSION =
      reply(200, "", "Location", "https://elsewhere.invalid/o?uploadType=resumable&upload_id=u1");

  private final List<Duration> pauses = new ArrayList<>();
  @TempDir Path folder;

  private SnapshotStore store(Cloud cloud, ScriptedServer server) {
    return store(cloud, server, HttpConnector.DEFAULT);
  }

  private SnapshotStore store(Cloud cloud, ScriptedServer server, HttpConnector connector) {
    if (cloud == Cloud.GCS) {
      var gcs = new GcsBucketSettings("b", "", new GcsCredentials.Anonymous(), server.url());
      return new BucketSnapshotStore(gcs, new GcsClient(gcs, connector, connector), pauses::add);
    }
    var token = new AzureCredentials.SasToken("sv=1&sig=hidden");
    var azure = new AzureBucketSettings("account", "b", "", token, server.url());
    return new BucketSnapshotStore(
        azure, new AzureClient(azure, connector, connector), pauses::add);
  }

  private Path twoParts() throws IOException {
    return Files.write(folder.resolve("file"), new byte[PART + 1]);
  }

  private static HttpHandler azureError(int status, String code) {
    return reply(status, "", "x-ms-error-code", code);
  }

  private static HttpHandler gcsError(int status, String message) {
    var body = "{\"error\": {\"code\": %d, \"message\": \"%s\"}}".formatted(status, message);
    return reply(status, body, "Content-Type", "application/json");
  }

  /** Returns a page of a listing with files and a folder {@code c/d}. */
  private static String page(Cloud cloud, String next, String... names) {
    var file =
        cloud == Cloud.GCS
            ? """
            {"name": "%s", "size": "1", "timeCreated": "2026-01-01T00:00:00Z", "generation": "1"}\
            """
            : """
            <Blob><Name>%s</Name><Properties><Content-Length>1</Content-Length><Etag>1</Etag>\
            <Last-Modified>Thu, 01 Jan 2026 00:00:00 GMT</Last-Modified></Properties></Blob>\
            """;
    var files = Stream.of(names).map(file::formatted).toList();
    return cloud == Cloud.GCS
        ? "{\"prefixes\": [\"c/d/\"], \"items\": %s, \"nextPageToken\": \"%s\"}"
            .formatted(files, next)
        : """
        <EnumerationResults><Blobs>%s<BlobPrefix><Name>c/d/</Name></BlobPrefix></Blobs>\
        <NextMarker>%s</NextMarker></EnumerationResults>\
        """
            .formatted(String.join("", files), next);
  }

  private static HttpHandler listing(Cloud cloud, String page) {
    return reply(200, page, "Content-Type", "application/" + (cloud == Cloud.GCS ? "json" : "xml"));
  }

  @ParameterizedTest
  @EnumSource
  void aThrottledUploadIsRetriedWithItsDigest(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(BUSY, reply(429, ""), reply(502, ""), CREATED)) {
      store(cloud, server).add(Files.write(folder.resolve("file"), CONTENT), "a");

      assertThat(server.requests())
          .hasSize(4)
          .allSatisfy(request -> {
            assertThat(request.body()).contains("abc");
            assertThat(request.body() + request.headers().values()).contains(CONTENT_MD5);
          });
    }
  }

  @ParameterizedTest
  @EnumSource
  void retriesAreBounded(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(BUSY)) {
      assertThatThrownBy(() -> store(cloud, server).write("a", CONTENT))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("://b answers with status 503");
      assertThat(server.requests()).hasSize(BucketRetrier.MAX_ATTEMPTS);
      assertThat(pauses.stream().reduce(Duration.ZERO, Duration::plus).toMinutes()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptEndsTheRetries(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(BUSY)) {
      var store = store(cloud, server);
      Thread.currentThread().interrupt();

      assertThatThrownBy(() -> store.write("a", CONTENT)).isInstanceOf(RejectedException.class);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(pauses).hasSize(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void anErrorShowsNoSignature(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(SILENT)) {
      assertThatThrownBy(() -> store(cloud, server).read("a"))
          .hasMessageContaining("://b cannot be reached")
          .hasMessageNotContaining("hidden");
    }
  }

  @ParameterizedTest
  @EnumSource
  void reportsUnusableConnectorWithoutRetrying(Cloud cloud) throws IOException {
    HttpConnector connector =
        _ -> {
          throw new IOException("invalid proxy");
        };
    try (var server = new ScriptedServer(CREATED)) {
      assertThatThrownBy(() -> store(cloud, server, connector).write("a", CONTENT))
          .hasMessageContaining("invalid proxy");
      assertThat(pauses).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void requestsReportNoUsageAndFollowNoRedirect(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(reply(307, "", "Location", "/other"))) {
      var store = store(cloud, server);

      assertThatThrownBy(() -> store.write("a", CONTENT)).hasMessageContaining("307");
      assertThatThrownBy(() -> store.read("a")).hasMessageContaining("307");
      assertThat(server.headers("User-Agent")).containsExactly("sampo", "sampo");
      assertThat(server.headers("x-goog-api-client")).containsOnly("null");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aListingContinuesAfterEmptyThrottledAndBrokenPages(Cloud cloud) throws IOException {
    var last = page(cloud, "", "c/", "c/a");
    var cut = last.substring(0, last.indexOf(cloud == Cloud.GCS ? "\"items" : "<Blob>"));
    try (var server =
        new ScriptedServer(
            listing(cloud, page(cloud, "p2", "c/b")),
            BUSY,
            listing(cloud, page(cloud, "p3")),
            broken(200, cut, last.length()),
            listing(cloud, last))) {
      assertThat(store(cloud, server).list("c"))
          .containsExactly(
              new StoredFile("c/a", 1, Instant.parse("2026-01-01T00:00:00Z"), false, "1"),
              new StoredFile("c/b", 1, Instant.parse("2026-01-01T00:00:00Z"), false, "1"));
      assertThat(server.requests())
          .map(request -> request.target().getQuery().replaceAll(".*=(p\\d).*|.+", "$1"))
          .containsExactly("", "p2", "p2", "p3", "p3");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aListingThatRepeatsAPageEnds(Cloud cloud) throws IOException {
    var first = listing(cloud, page(cloud, "p2", "c/a"));
    var second = listing(cloud, page(cloud, "p3", "c/b"));
    try (var server = new ScriptedServer(first, second, first, reply(400, ""))) {
      assertThatThrownBy(() -> store(cloud, server).list("c"))
          .hasMessageContaining("its listing repeats a page");
    }
  }

  @Test
  void readsOnlyTheStartOfAnError() throws IOException {
    try (var server = new ScriptedServer(reply(400, "x".repeat(100_000)));
        var text =
            new BucketHttp(HttpConnector.DEFAULT)
                .send("GET", server.url(), List.of(), null)
                .content()) {
      assertThat(text.readAllBytes().length).isEqualTo(64 << 10);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBrokenDownloadContinuesInTheSameObject(Cloud cloud) throws IOException {
    try (var server =
            new ScriptedServer(
                broken(200, "0123", 10, "ETag", "\"77\"", "x-goog-generation", "77"),
                BUSY,
                broken(206, "45", 6, "Content-Range", "bytes 4-9/10"),
                reply(206, "6789", "Content-Range", "bytes 6-9/10"));
        var in = store(cloud, server).read("a")) {
      assertThat(in).hasContent("0123456789");
      assertThat(server.headers("Range"))
          .containsExactly("null", "bytes=4-9", "bytes=4-9", "bytes=6-9");
      var last = server.requests().getLast();
      assertThat(last.target() + " If-Match: " + last.headers().getFirst("If-Match"))
          .containsAnyOf("ifGenerationMatch=77", "If-Match: \"77\"");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aDownloadIsNotContinuedWithAnotherPartThanItAskedFor(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(broken(200, "0123", 10), reply(200, "0123456789"));
        var in = store(cloud, server).read("a")) {
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("does not serve byte ranges");
    }
  }

  @ParameterizedTest
  @EnumSource
  void attemptsRemovalOnce(Cloud cloud) throws IOException {
    var outcomes =
        List.of(
            Map.entry(reply(202, ""), Removal.DONE),
            Map.entry(azureError(404, "BlobNotFound"), Removal.DONE),
            Map.entry(reply(429, ""), Removal.FAILED),
            Map.entry(reply(500, ""), Removal.FAILED),
            Map.entry(BUSY, Removal.FAILED),
            Map.entry(reply(502, ""), Removal.UNKNOWN),
            Map.entry(reply(504, ""), Removal.UNKNOWN),
            Map.entry(SILENT, Removal.UNKNOWN));
    for (var outcome : outcomes) {
      try (var server = new ScriptedServer(outcome.getKey())) {
        assertThat(store(cloud, server).tryRemove("a")).isEqualTo(outcome.getValue());
        assertThat(server.requests()).hasSize(1);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aMissingBucketIsNotAMissingFile(Cloud cloud) throws IOException {
    var missing =
        cloud == Cloud.GCS
            ? gcsError(404, "The specified bucket does not exist.")
            : azureError(404, "ContainerNotFound");
    try (var server = new ScriptedServer(missing)) {
      var store = store(cloud, server);

      assertThatThrownBy(() -> store.find("a")).hasMessageContaining("does not exist");
      assertThatThrownBy(() -> store.remove("a")).hasMessageContaining("does not exist");
      assertThatThrownBy(() -> store.tryRemove("a")).hasMessageContaining("does not exist");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLateWriteDoesNotReplaceANewerFile(Cloud cloud) throws IOException {
    try (var server = new ScriptedServer(BUSY, reply(412, ""))) {
      var seen = new StoredFile("a", 3, Instant.EPOCH, false, "77");

      assertThat(store(cloud, server).replace(seen, CONTENT)).isFalse();
      assertThat(server.requests()).hasSize(2);
    }
  }

  @ParameterizedTest
  @EnumSource
  void transfersAreNotCopiedToTheHeap(Cloud cloud) throws IOException {
    var file = Files.write(folder.resolve("file"), new byte[PART]);
    var download = reply(200, "x".repeat(PART));
    HttpHandler either =
        call -> (call.getRequestMethod().equals("GET") ? download : CREATED).handle(call);
    try (var server = new ScriptedServer(either)) {
      var store = store(cloud, server);
      store.write("a", CONTENT); // loads the libraries
      long before = allocatedBytes();

      store.add(file, "a");
      try (var in = store.read("a")) {
        assertThat(in.transferTo(OutputStream.nullOutputStream())).isEqualTo(PART);
      }

      assertThat(allocatedBytes() - before).isLessThan(PART / 2);
    }
  }

  /** Counts this thread, and the carriers of the virtual threads that send its uploads. */
  private static long allocatedBytes() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return threads.getCurrentThreadAllocatedBytes()
        + Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getClass().getSimpleName().equals("CarrierThread"))
            .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
            .sum();
  }

  @Test
  void aResumableUploadContinuesWhereGoogleSaysAtTheSameEndpoint() throws IOException {
    var half = reply(308, "", "Range", "bytes=0-" + (PART / 2 - 1));
    try (var server = new ScriptedServer(SESSION, BUSY, half, CREATED)) {
      store(Cloud.GCS, server).add(twoParts(), "a");

      assertThat(server.requests().getFirst().body()).contains("md5Hash");
      assertThat(server.headers("Content-Range"))
          .containsExactly(
              "null",
              "bytes 0-16777215/16777217",
              "bytes 0-16777215/16777217",
              "bytes 8388608-16777216/16777217");
      assertThat(server.requests().getLast().target())
          .hasPath("/upload/storage/v1/b/b/o")
          .hasParameter("upload_id", "u1");
    }
  }

  @Test
  void aResumableUploadWithoutProgressEnds() throws IOException {
    try (var server = new ScriptedServer(SESSION, reply(308, ""))) {
      var settings = new GcsBucketSettings("b", "", new GcsCredentials.Anonymous(), server.url());
      var client = new GcsClient(settings, HttpConnector.DEFAULT, HttpConnector.DEFAULT);
      var file = Files.write(folder.resolve("file"), CONTENT);

      assertThatThrownBy(
              () -> client.putInParts("a", file, 3, new BucketRetrier(settings, pauses::add)))
          .hasMessageContaining("no progress")
          .hasMessageNotContaining("u1");
    }
  }

  @Test
  void aLostSessionStartsAgainAtTheFirstByte() throws IOException {
    var stored = reply(308, "", "Range", "bytes=0-" + (PART - 1));
    try (var server =
        new ScriptedServer(SESSION, stored, gcsError(410, "gone"), SESSION, stored, CREATED)) {
      store(Cloud.GCS, server).add(twoParts(), "a");

      var ranges = server.headers("Content-Range");
      assertThat(ranges.subList(3, 6)).isEqualTo(ranges.subList(0, 3));
    }
  }

  @Test
  void anUploadThatLosesEverySessionEnds() throws IOException {
    HttpHandler losing =
        call ->
            (call.getRequestMethod().equals("POST") ? SESSION : gcsError(404, "gone")).handle(call);
    try (var server = new ScriptedServer(losing)) {
      assertThatThrownBy(() -> store(Cloud.GCS, server).add(twoParts(), "a"))
          .hasMessageEndingWith("gs://b answers with status 404: gone");
      assertThat(server.requests()).hasSize(2 * BucketRetrier.MAX_UPLOADS);
    }
  }

  @Test
  void discardedBlocksAreSentAgain() throws IOException {
    var stored = reply(201, "", "x-ms-request-server-encrypted", "true");
    try (var server =
        new ScriptedServer(stored, stored, azureError(400, "InvalidBlockList"), stored)) {
      store(Cloud.AZURE, server).add(twoParts(), "a");

      assertThat(server.requests()).hasSize(6);
    }
  }

  @Test
  void aRejectedPartShowsTheReasonButNotTheSession() throws IOException {
    try (var server = new ScriptedServer(SESSION, gcsError(400, "MD5 differs"))) {
      assertThatThrownBy(() -> store(Cloud.GCS, server).add(twoParts(), "a"))
          .hasMessageEndingWith("gs://b answers with status 400: MD5 differs");
    }
  }

  @Test
  void everyBlockHasADigestAndIsRetriedAlone() throws IOException {
    try (var server = new ScriptedServer(CREATED, BUSY, CREATED)) {
      store(Cloud.AZURE, server).add(twoParts(), "a");

      assertThat(server.headers("Content-MD5"))
          .containsExactly(
              "LHq4Wokyg+mMkx6VEa3Rgg==",
              "k7iFrf4NoInN9jSQT9WfcQ==",
              "k7iFrf4NoInN9jSQT9WfcQ==",
              "null");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"../other/a", "c/..\\d\\a.snapshot", "c./a", "c/./a", "c/a."})
  void aNameThatAzureWouldRewriteIsNotSent(String name) throws IOException {
    try (var server = new ScriptedServer(CREATED)) {
      var store = store(Cloud.AZURE, server);
      List<Runnable> calls =
          List.of(
              () -> store.find(name),
              () -> store.list(name),
              () -> store.read(name),
              () -> store.write(name, CONTENT),
              () -> store.remove(name));

      for (var call : calls) {
        assertThatThrownBy(call::run)
            .isInstanceOf(RejectedException.class)
            .hasMessageContaining("Azure allows no backslash");
      }
      assertThat(server.requests()).isEmpty();
    }
  }

  @Test
  void aFolderOfAHierarchicalNamespaceIsNoFileAndGoesOnceItIsEmpty() throws IOException {
    var found =
        reply(200, "", "x-ms-meta-hdi_isfolder", "true", "Content-Length", "0", "ETag", "1");
    try (var server = new ScriptedServer(found, found, azureError(409, "DirectoryIsNotEmpty"))) {
      var store = store(Cloud.AZURE, server);

      assertThat(store.find("c")).isEmpty();
      store.removeEmptyFolder("c");

      assertThat(server.requests())
          .map(ScriptedServer.Request::method)
          .containsExactly("HEAD", "HEAD", "DELETE");
    }
  }
}
