package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a store in a cloud must do besides. Its server has the bucket {@code backups}. */
@ExtendWith(LoopbackOnly.class)
@Timeout(120)
abstract class BucketContract extends SnapshotStoreContract {
  private static final AtomicInteger PREFIXES = new AtomicInteger();

  abstract BucketSettings settings(String host, String bucket, String prefix);

  static SnapshotStore open(BucketSettings settings) {
    return settings.open(HttpConnector.DEFAULT, SystemScheduler.INSTANCE);
  }

  @Override
  SnapshotStore openEmpty() {
    return open(settings("127.0.0.1", "backups", "test-" + PREFIXES.incrementAndGet()));
  }

  @Test
  void aPrefixKeepsClustersApartThatShareABucket() throws IOException {
    var settings = settings("127.0.0.1", "backups", "/eu/one/");
    var bucket = settings.scheme() + "://backups";

    open(settings).write("c/a", bytes("ours"));

    assertThat(open(settings).list("c")).extracting(StoredFile::name).containsExactly("c/a");
    assertThat(content(open(settings("127.0.0.1", "backups", "")), "eu/one/c/a"))
        .isEqualTo(bytes("ours"));
    assertThat(SnapshotRecoveryUrlResolver.inBucket(URI.create(bucket + "/eu/one/c/a"), settings))
        .isEqualTo("c/a");
    assertThatThrownBy(() ->
            SnapshotRecoveryUrlResolver.inBucket(URI.create(bucket + "/eu/two/c/a"), settings))
        .hasMessageContaining(bucket + "/eu/one/");
  }

  @Test
  void theUrlOfTheBucketItselfNamesNoSnapshot() {
    var settings = settings("127.0.0.1", "backups", "");

    assertThatThrownBy(
            () -> SnapshotRecoveryUrlResolver.inBucket(URI.create(settings.url()), settings))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("names no file");
  }

  @Test
  void theHostOfAnEndpointMayHaveAnUnderscore() throws IOException {
    open(settings(LoopbackNames.WITH_UNDERSCORE, "backups", "low")).write("c/a", bytes("signed"));

    assertThat(content(open(settings("127.0.0.1", "backups", "")), "low/c/a"))
        .isEqualTo(bytes("signed"));
  }

  @Test
  void aTagFollowsTheContent() {
    store.write("c/a", bytes("1"));
    var first = store.find("c/a").orElseThrow().tag();
    assertThat(first).isNotNull().isEqualTo(store.list("c").getFirst().tag());

    store.write("c/a", bytes("2"));

    assertThat(store.find("c/a").orElseThrow().tag()).isNotEqualTo(first);
  }

  @Test
  void aMissingBucketIsNamed() {
    var settings = settings("127.0.0.1", "absent", "");
    var missing = open(settings);
    var expected =
        ".* " + settings.scheme() + "://absent answers with status 404: .*does not exist";

    assertThatThrownBy(() -> missing.list("c"))
        .isInstanceOf(RejectedException.class)
        .hasMessageMatching(expected);
    assertThatThrownBy(() -> missing.write("c/a", bytes("1"))).hasMessageMatching(expected);
  }

  @Test
  void aMissingFileCannotBeRead() {
    assertThatThrownBy(() -> store.read("c/absent"))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("404");
  }

  /** Checks the listings of a store whose pages have two entries. */
  static void assertListsAllPages(SnapshotStore paged) {
    var names = List.of("c/a", "c/b", "c/d", "c/f", "c/z");
    names.reversed().forEach(name -> paged.write(name, bytes("1")));
    List.of("c/c/1", "c/c/2", "c/c/3", "c/e/1", "c/g/1").forEach(it -> paged.write(it, bytes("1")));

    assertThat(paged.list("c")).extracting(StoredFile::name).isEqualTo(names);
    assertThat(paged.listFolders("c")).containsExactlyInAnyOrder("c", "e", "g");
  }

  /** Returns a connector that adds a parameter to each listing. */
  static HttpConnector addingToListings(String parameter) {
    return url ->
        HttpConnector.DEFAULT.open(
            url.toString().contains("delimiter=") ? URI.create(url + "&" + parameter) : url);
  }
}
