package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the folder and S3 snapshot stores behave alike. */
class SnapshotStoreTest {
  /** A file size of slightly more than two parts of an S3 multipart upload. */
  private static final int LARGE = (33 << 20) + 7;

  private static TestBucket bucket;

  @TempDir Path folder = Path.of(".");

  @BeforeAll
  static void start() throws Exception {
    bucket = TestBucket.start();
  }

  @AfterAll
  static void stop() {
    bucket.close();
  }

  private SnapshotStore store(String kind) {
    return kind.equals("folder")
        ? new FolderSnapshotStore(folder.resolve("store"))
        : S3SnapshotStore.open(bucket.settings(), HttpConnector.DEFAULT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"folder", "bucket"})
  void filesAreFoundByTheirFolders(String kind) throws IOException {
    var store = store(kind);
    assertThat(store.list("c")).isEmpty();

    store.write("top", bytes("0"));
    store.write("c/b", bytes("1"));
    store.write("c/a", bytes("22"));
    store.write("c/shards/0/x", bytes("333"));

    assertThat(store.list("c")).extracting(StoredFile::name).containsExactly("c/a", "c/b");
    assertThat(store.list("c")).extracting(StoredFile::sizeBytes).containsExactly(2L, 1L);
    assertThat(store.list("")).extracting(StoredFile::name).containsExactly("top");
    assertThat(store.find("c/shards/0/x")).map(StoredFile::shortName).contains("x");
    store.write("c/a", bytes("again"));
    assertThat(content(store, "c/a")).isEqualTo(bytes("again"));

    store.remove("c/a");
    store.remove("c/a");
    assertThat(store.find("c/a")).isEmpty();
    assertThat(store.list("c")).extracting(StoredFile::name).containsExactly("c/b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"folder", "bucket"})
  void largeFilesComeBackAsTheyWere(String kind) throws IOException {
    var store = store(kind);
    var content = new byte[LARGE];
    new Random(1).nextBytes(content);
    var file = Files.write(folder.resolve("file"), content);

    store.add(file, "large/one");

    assertThat(store.find("large/one")).map(StoredFile::sizeBytes).contains((long) LARGE);
    assertThat(content(store, "large/one")).isEqualTo(content);
    try (var part = store.read("large/one", 1000, 77)) {
      assertThat(part.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 1000, 1077));
    }
  }

  @Test
  void aPrefixKeepsClustersApartThatShareABucket() throws IOException {
    var settings = bucket.settings("secret", "/eu/one/");
    var store = S3SnapshotStore.open(settings, HttpConnector.DEFAULT);
    store.write("c/a", bytes("ours"));
    assertThat(store.list("c")).extracting(StoredFile::name).containsExactly("c/a");
    assertThat(content(store("bucket"), "eu/one/c/a")).isEqualTo(bytes("ours"));
    assertThat(
            SnapshotRecoveryUrlResolver.inBucket(URI.create("s3://backups/eu/one/c/a"), settings))
        .isEqualTo("c/a");
    assertThatThrownBy(
            () ->
                SnapshotRecoveryUrlResolver.inBucket(
                    URI.create("s3://backups/eu/two/c/a"), settings))
        .hasMessageContaining("s3://backups/eu/one/");
  }

  @Test
  void theHostOfAnEndpointMayHaveAnUnderscore() throws IOException {
    var store =
        S3SnapshotStore.open(
            bucket.settings("secret", "low", LoopbackNames.WITH_UNDERSCORE), HttpConnector.DEFAULT);

    store.write("c/a", bytes("signed for that host"));

    assertThat(content(store("bucket"), "low/c/a")).isEqualTo(bytes("signed for that host"));
  }

  @Test
  void invalidCredentialsAreReportedWithTheReason() {
    var store = S3SnapshotStore.open(bucket.settings("wrong", ""), HttpConnector.DEFAULT);

    assertThatThrownBy(() -> store.list(""))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("s3://backups answers with status 403");
  }

  private static byte[] content(SnapshotStore store, String name) throws IOException {
    try (var in = store.read(name)) {
      return in.readAllBytes();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
