package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3EncryptionTest {
  private static final String HEADER = "x-amz-server-side-encryption";
  private static final String ZEROS = "A".repeat(43) + "=";
  private static final String ABSENT = "null";

  /** The tag of an encrypted object looks like an MD5, but is not that of its content. */
  private static final String TAG = '"' + "0".repeat(32) + '"';

  private static final HttpHandler OK = reply(200, "", "ETag", TAG);
  private static final HttpHandler CONTENT = reply(200, "abc", "ETag", TAG);
  private static final HttpHandler FOUND =
      reply(200, "", "Content-Length", "3", "Last-Modified", "Tue, 05 Jan 2027 00:00:00 GMT");

  @TempDir Path folder = Path.of(".");

  @Test
  void aManagedKeyIsNamedOnlyWhenAnObjectIsCreated() throws IOException {
    var kms = S3Encryption.managed("aws:kms", Optional.of("id"), Optional.of(true));
    try (var server = sendEveryRequest(kms)) {
      assertThat(server.headers(HEADER)).isEqualTo(onCreationOnly("aws:kms"));
      assertThat(server.headers(HEADER + "-aws-kms-key-id")).isEqualTo(onCreationOnly("id"));
      assertThat(server.headers(HEADER + "-bucket-key-enabled")).isEqualTo(onCreationOnly("true"));
      assertThat(server.headers("Authorization").getFirst()).contains(HEADER + "-aws-kms-key-id");
    }
  }

  private static List<String> onCreationOnly(String value) {
    return List.of(value, value, ABSENT, ABSENT, ABSENT, ABSENT, ABSENT);
  }

  @Test
  void aCustomerKeyGoesWithEveryRequestForAnObject() throws IOException {
    try (var server = sendEveryRequest(S3Encryption.customer(ZEROS))) {
      assertThat(server.headers(HEADER)).containsOnly(ABSENT);
      assertThat(server.headers(HEADER + "-customer-algorithm")).containsOnly("AES256");
      assertThat(server.headers(HEADER + "-customer-key")).containsOnly(ZEROS);
      assertThat(server.headers(HEADER + "-customer-key-MD5"))
          .containsOnly("cLyPS3KoaSFGi/joRB3OUQ==");
    }
  }

  @Test
  void anObjectFromBeforeTheCustomerKeyIsStillRead() throws IOException {
    var notApplicable = reply(400, "");
    try (var server = new ScriptedServer(notApplicable, FOUND, notApplicable, CONTENT)) {
      var store = store(server, S3Encryption.customer(ZEROS));

      assertThat(store.find("a")).isPresent();
      assertThat(store.read("a")).hasContent("abc");

      assertThat(server.headers(HEADER + "-customer-key"))
          .containsExactly(ZEROS, ABSENT, ZEROS, ABSENT);
    }
  }

  /** Puts an object, uploads one in two parts, and then finds and reads one. */
  private ScriptedServer sendEveryRequest(S3Encryption encryption) throws IOException {
    var begun = reply(200, "<Result><UploadId>1</UploadId></Result>");
    var server = new ScriptedServer(OK, begun, OK, OK, reply(200, "<Result/>"), FOUND, CONTENT);
    var large = folder.resolve("large");
    try (var file = new RandomAccessFile(large.toFile(), "rw")) {
      file.setLength(BucketClient.PART_BYTES + 1);
    }
    var store = store(server, encryption);
    store.write("a", new byte[1]);
    store.add(large, "b");
    assertThat(store.find("a")).isPresent();
    assertThat(store.read("a")).hasContent("abc");
    assertThat(server.requests())
        .map(ScriptedServer.Request::method)
        .containsExactly("PUT", "POST", "PUT", "PUT", "POST", "HEAD", "GET");
    return server;
  }

  private static SnapshotStore store(ScriptedServer server, S3Encryption encryption) {
    var keys = new S3Credentials.Keys("key", "secret", Optional.empty());
    return new S3BucketSettings(
            "b", "", "us-east-1", keys, Optional.of(server.url()), false, encryption)
        .open(HttpConnector.DEFAULT, Duration.ofNanos(1), _ -> {});
  }
}
