package io.sampo.cluster.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What snapshots, backups and archives expect of every store. */
abstract class SnapshotStoreContract {
  /** A file size of slightly more than two parts of an upload. */
  private static final int LARGE = (33 << 20) + 7;

  @TempDir Path folder;
  SnapshotStore store;

  abstract SnapshotStore openEmpty();

  @BeforeEach
  void open() {
    store = openEmpty();
  }

  @Test
  void filesAreFoundByTheirFolders() throws IOException {
    assertThat(store.list("c")).isEmpty();
    assertThat(store.listFolders("c")).isEmpty();

    store.write("top", bytes("0"));
    store.write("c/b", bytes("1"));
    store.write("c/a", bytes("22"));
    store.write("c/shards/0/x", bytes("333"));
    store.write("c/shards/1/x", bytes("333"));
    store.write("cc/a", bytes("4444"));

    assertThat(store.list("c")).extracting(StoredFile::name).containsExactly("c/a", "c/b");
    assertThat(store.list("c")).extracting(StoredFile::sizeBytes).containsExactly(2L, 1L);
    assertThat(store.list("")).extracting(StoredFile::name).containsExactly("top");
    assertThat(store.listFolders("c")).containsExactly("shards");
    assertThat(store.listFolders("c/shards")).containsExactlyInAnyOrder("0", "1");
    assertThat(store.find("c/shards/0/x")).map(StoredFile::shortName).contains("x");
    store.write("c/a", bytes("again"));
    assertThat(content(store, "c/a")).isEqualTo(bytes("again"));
  }

  @Test
  void removalCanBeRepeated() {
    List.of("c/a", "c/b", "c/d/kept").forEach(name -> store.write(name, bytes("1")));

    for (int i = 0; i < 2; i++) {
      store.remove("c/a");
      assertThat(store.tryRemove("c/b")).isEqualTo(Removal.DONE);
      store.removeEmptyFolder("c/d");
    }

    assertThat(store.find("c/a")).isEmpty();
    assertThat(store.list("c")).isEmpty();
    assertThat(store.find("c/d/kept")).isPresent();
  }

  @Test
  void aFileMayBeEmpty() throws IOException {
    store.write("c/written", new byte[0]);
    store.add(Files.createFile(folder.resolve("file")), "c/added");

    assertThat(store.list("c")).extracting(StoredFile::sizeBytes).containsExactly(0L, 0L);
    assertThat(content(store, "c/written")).isEmpty();
    assertThat(content(store, "c/added")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "a+b", "a%41", "a#b", "a&b=c;d", "Bücher 書", "{a}$[0]'"})
  void namesStayAsTheyAre(String collection) throws IOException {
    var name = collection + "/" + collection + ".snapshot";

    store.write(name, bytes("1"));

    assertThat(store.list(collection)).extracting(StoredFile::name).containsExactly(name);
    assertThat(store.find(name)).map(StoredFile::name).contains(name);
    assertThat(content(store, name)).isEqualTo(bytes("1"));
    store.remove(name);
    assertThat(store.list(collection)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1 << 20, LARGE})
  void filesComeBackWholeAndInRanges(int size) throws IOException {
    var content = random(size);

    store.add(Files.write(folder.resolve("file"), content), "large/one");

    assertThat(store.find("large/one")).map(StoredFile::sizeBytes).contains((long) size);
    assertThat(Arrays.mismatch(content(store, "large/one"), content)).isEqualTo(-1);
    for (int offset : List.of(0, 1000, size - 77)) {
      try (var part = store.read("large/one", offset, 77)) {
        assertThat(part.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, offset, offset + 77));
      }
    }
  }

  @Test
  void aReplacementNeedsTheVersionThatWasSeen() throws IOException {
    store.write("c/a", bytes("1"));
    var seen = store.find("c/a").orElseThrow();

    assertThat(store.replace(seen, bytes("22"))).isTrue();
    assertThat(store.replace(store.list("c").getFirst(), bytes("333"))).isTrue();

    assertThat(store.replace(seen, bytes("late"))).isFalse();
    assertThat(content(store, "c/a")).isEqualTo(bytes("333"));
    var last = store.find("c/a").orElseThrow();
    store.remove("c/a");
    assertThat(store.replace(last, bytes("back"))).isFalse();
    assertThat(store.find("c/a")).isEmpty();
  }

  static byte[] random(int size) {
    var content = new byte[size];
    new Random(1).nextBytes(content);
    return content;
  }

  static byte[] content(SnapshotStore store, String name) throws IOException {
    try (var in = store.read(name)) {
      return in.readAllBytes();
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
