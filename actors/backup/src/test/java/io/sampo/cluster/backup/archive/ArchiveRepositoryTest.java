package io.sampo.cluster.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveRepositoryTest {
  private static final UUID ID = new UUID(0, 1);
  private static final Chain CHAIN =
      ChainFixtures.withoutSession(ID, ID, "c", new PeerId(1), 60, 0, List.of());

  @TempDir Path folder;

  @Test
  void listsTrimsAndRemovesAChainOfSeveralFolders() {
    var repository =
        new ArchiveRepository(FolderSnapshotStore.open(folder), MemoryBudget.unlimited(), () -> 0);
    repository.write(CHAIN);
    try (var buffer = new ChunkBuffer()) {
      // Chunks without operations need no room. A folder holds a thousand.
      for (long number : List.of(0L, 999L, 1000L, 1999L, 2000L, 2001L, 3000L)) {
        var chunk = new Chunk("", List.of(), List.of());
        repository
            .chunks()
            .add(CHAIN, chunk, sum -> chunk.name(number, 1, number, sum, null), buffer);
      }
    }
    assertThat(numbers(repository, 999)).containsExactly(999L, 1000L, 1999L, 2000L, 2001L, 3000L);

    var trimmed = CHAIN.retaining(2001, List.of());
    repository.chunks().removeExpired(trimmed);
    assertThat(numbers(repository, 2000)).containsExactly(2001L, 3000L);
    assertThat(numbers(repository, 1000)).isEmpty();
    assertThat(numbers(repository, 0)).isEmpty();

    repository.remove(trimmed);
    assertThat(folder.resolve("backups/archives")).isEmptyDirectory();
  }

  @Test
  void marksAnUnreadableChunkAsDamaged() throws IOException {
    var chunks =
        new ArchiveRepository(FolderSnapshotStore.open(folder), MemoryBudget.unlimited(), () -> 0)
            .chunks();
    var chunk = new Chunk("", List.of(), List.of());
    try (var buffer = new ChunkBuffer()) {
      var stored = chunks.add(CHAIN, chunk, sum -> chunk.name(0, 1, 0, sum, null), buffer);
      Files.delete(folder.resolve(stored.path()));
      Files.createDirectory(folder.resolve(stored.path())); // it opens, but a read fails

      assertThatThrownBy(() -> chunks.readHeader(stored)).hasMessageContaining(stored.path());
      assertThat(folder.resolve(stored.path() + ".damaged")).exists();
    }
  }

  @Test
  void findsTheChainsOfACollectionWithoutListingTheOthers() {
    var store = FolderSnapshotStore.open(folder);
    var listed = new AtomicInteger();
    var counting =
        (SnapshotStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SnapshotStore.class},
                (_, method, arguments) -> {
                  var result = method.invoke(store, arguments);
                  listed.addAndGet(result instanceof List<?> entries ? entries.size() : 0);
                  return result;
                });
    var repository = new ArchiveRepository(counting, MemoryBudget.unlimited(), () -> 0);
    var chains =
        LongStream.range(0, 20)
            .mapToObj(n ->
                ChainFixtures.withoutSession(
                    new UUID(1, n), new UUID(2, n), "c" + n, new PeerId(1), 60, n, List.of()))
            .toList();
    chains.forEach(repository::write);

    chains.forEach(
        chain -> assertThat(repository.chainsOf(chain.collection())).containsExactly(chain));

    assertThat(listed).hasValue(20);
    assertThat(repository.chains(Set.of(chains.getFirst().id()))).isEqualTo(chains.subList(1, 20));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{", "{}", "[1]", "of another chain"})
  void tellsADamagedDescriptorFromTheValidOnes(String content) {
    var store = FolderSnapshotStore.open(folder);
    var repository = new ArchiveRepository(store, MemoryBudget.unlimited(), () -> 0);
    var other = new UUID(0, 2);
    repository.write(CHAIN);
    store.write(
        "backups/archives/%s/%s.json".formatted(ID, other),
        content.startsWith("of")
            ? CatalogCodec.write(CHAIN, Chain.class)
            : content.getBytes(UTF_8));
    store.write("backups/archives/%s/notes.json".formatted(ID), new byte[0]);

    var listing = repository.list(ID);

    assertThat(listing.chains()).containsExactly(CHAIN);
    assertThat(listing.damaged()).map(ArchiveRepository.Descriptor::chain).containsExactly(other);
  }

  private static List<Long> numbers(ArchiveRepository repository, long from) {
    var numbers = new ArrayList<Long>();
    repository
        .chunks()
        .iterate(CHAIN, from)
        .forEachRemaining(chunk -> numbers.add(chunk.name().number()));
    return numbers;
  }

  @Test
  void readsTheDescriptorOfAnEarlierRelease() {
    var store = FolderSnapshotStore.open(folder);
    var json =
        """
        {"format": 1, "collection": "%s", "id": "%s", "name": "c", "peer": 1, "retainSec": 60,
         "startedMillis": 0, "firstChunk": 0, "end": {"millis": 9, "reason": "off"}, "bases": [
          {"backup": "b", "startedMillis": 1, "capturedMillis": 2, "sizeBytes": 3, "chunk": 4, "index": 5}]}
        """
            .formatted(ID, ID);
    store.write("backups/archives/%s/%s.json".formatted(ID, ID), json.getBytes(UTF_8));

    assertThat(new ArchiveRepository(store, MemoryBudget.unlimited(), () -> 0).chainsOf(ID))
        .containsExactly(CHAIN.with(new Chain.Base("b", 1, 2, 3, 4, 5)).ended(9, "off"));
  }

  @Test
  void chunksWithoutADescriptorBecomeADamagedChain() {
    var repository =
        new ArchiveRepository(FolderSnapshotStore.open(folder), MemoryBudget.unlimited(), () -> 0);
    try (var buffer = new ChunkBuffer()) {
      var chunk = new Chunk("", List.of(), List.of());
      repository.chunks().add(CHAIN, chunk, sum -> chunk.name(0, 1, 0, sum, null), buffer);
    }

    assertThat(repository.describeOrphans(ID, repository.list(ID))).isTrue();

    assertThat(repository.list(ID).damaged()).hasSize(1);
    assertThat(repository.describeOrphans(ID, repository.list(ID))).isFalse();
  }

  @Test
  void anUpdateFromAnOutdatedDescriptorChangesNothing() {
    var repository =
        new ArchiveRepository(FolderSnapshotStore.open(folder), MemoryBudget.unlimited(), () -> 0);
    var newer = CHAIN.with(new Chain.Base("b", 1, 2, 3, 4, 5));
    repository.write(newer);

    assertThatThrownBy(() -> repository.update(CHAIN, CHAIN.ended(9, "late")))
        .hasMessageContaining("another writer");
    assertThat(repository.chainsOf(ID)).containsExactly(newer);
  }
}
