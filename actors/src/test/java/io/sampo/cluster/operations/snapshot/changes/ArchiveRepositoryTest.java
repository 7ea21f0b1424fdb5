package io.sampo.cluster.operations.snapshot.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.operations.snapshot.store.FolderSnapshotStore;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveRepositoryTest {
  private static final UUID ID = new UUID(0, 1);
  private static final Chain CHAIN =
      new Chain(Chain.FORMAT, ID, ID, "c", new PeerId(1), 60, 0, 0, List.of(), null);

  @TempDir Path folder;

  @Test
  void listsTrimsAndRemovesAChainOfSeveralFolders() {
    var repository =
        new ArchiveRepository(FolderSnapshotStore.open(folder), MemoryBudget.unlimited(), () -> 0);
    repository.write(CHAIN);
    try (var buffer = new ChunkBuffer()) {
      // Chunks without operations need no room. A folder holds a thousand.
      for (long number : List.of(0L, 999L, 1000L, 1999L, 2000L, 2001L, 3000L)) {
        repository.add(CHAIN, number, number, new Chunk("", List.of(), List.of()), buffer);
      }
    }
    assertThat(numbers(repository, 999)).containsExactly(999L, 1000L, 1999L, 2000L, 2001L, 3000L);

    var trimmed = CHAIN.retaining(2001, List.of());
    repository.removeExpiredChunks(trimmed);
    assertThat(numbers(repository, 2000)).containsExactly(2001L, 3000L);
    assertThat(numbers(repository, 1000)).isEmpty();
    assertThat(numbers(repository, 0)).isEmpty();

    repository.remove(trimmed);
    assertThat(folder.resolve("backups/archives")).isEmptyDirectory();
  }

  private static List<Long> numbers(ArchiveRepository repository, long from) {
    var numbers = new ArrayList<Long>();
    repository.iterate(CHAIN, from).forEachRemaining(chunk -> numbers.add(chunk.name().number()));
    return numbers;
  }
}
