package io.sampo.cluster.backup.incremental;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs sweeps and backups in virtual time, on a store whose deletions fail or come late. */
class BackupSweeperTest {
  private static final String SWEEPS = "backups/sweeps";
  private static final Duration REMOVAL_DELAY = Duration.ofMinutes(20);
  private static final BackupDescriptor EMPTY =
      new BackupDescriptor(SnapshotHeader.FORMAT, 0, 0, 0, List.of(), Map.of(), null, List.of());

  private final Store store = new Store();
  private final Queue<Removal> outcomes = new ArrayDeque<>();
  private final List<String> attempts = new ArrayList<>();
  private long nextId;
  private final BackupRepository repository =
      new BackupRepository(
          store,
          new TemporaryFiles(Path.of("unused"), new PeerId(1), Path.of("unused"), this::newId),
          new MemoryBudget(16 << 20, Duration.ZERO));
  private final BackupSweeper sweeper =
      new BackupSweeper(repository, new VirtualScheduler(), this::newId);
  private Duration elapsed = Duration.ZERO;
  private Runnable onPause = () -> {};

  private UUID newId() {
    return new UUID(0, nextId++);
  }

  private void sweep(String... keys) {
    Stream.of(keys).forEach(key -> store.write(BackupRepository.dataFile(0, key), new byte[1]));
    store.write("backups/old.json", EMPTY.toBytes());
    sweeper.delete("old");
  }

  /** Returns how long a backup waits before it may depend on the file. */
  private Duration backUp(String key) {
    var start = elapsed;
    return sweeper.protecting(EMPTY, Set.of(key), _ -> elapsed.minus(start));
  }

  /** Neither cluster sees the other's descriptor before it writes its own. */
  @Test
  void aClusterAndItsCopyNameSimultaneousBackupsDifferently() {
    var original = repository.publish(EMPTY, new PeerId(7), Instant.EPOCH, newId());
    store.files.clear();

    var copy = repository.publish(EMPTY, new PeerId(7), Instant.EPOCH, newId());

    assertThat(copy.name()).isNotEqualTo(original.name()).endsWith("-7");
  }

  @Test
  void namesOfOneSecondSortByTime() {
    var names =
        LongStream.range(0, 20)
            .mapToObj(millis ->
                repository.publish(EMPTY, new PeerId(7), Instant.ofEpochMilli(millis), newId()))
            .map(StoredBackup::name);

    assertThat(names.toList()).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void sparesBackupThatStartsBeforeRetry() {
    outcomes.add(Removal.FAILED);
    onPause =
        () -> {
          assertThat(store.list(SWEEPS)).isEmpty();
          // An unreadable descriptor counts as needing every file.
          store.write("backups/pending/new.json", new byte[] {'{', '}'});
        };

    sweep("a");

    assertThat(attempts).containsExactly("a");
    assertThat(repository.keys(0)).containsExactly("a");
  }

  @Test
  void deletesManyFilesDespiteThrottling() {
    outcomes.addAll(List.of(Removal.FAILED, Removal.DONE, Removal.FAILED, Removal.FAILED));

    sweep(IntStream.range(0, 1100).mapToObj(Integer::toString).toArray(String[]::new));

    assertThat(store.files).isEmpty();
  }

  @Test
  void boundsRetries() {
    outcomes.addAll(Collections.nCopies(100, Removal.FAILED));

    assertThatThrownBy(() -> sweep("a")).hasMessageContaining("keeps failing");

    assertThat(attempts).hasSize(10);
    assertThat(backUp("a")).isZero();
  }

  @Test
  void blocksOnlyTheUnconfirmedFileUntilItsMarkerExpires() {
    outcomes.addAll(List.of(Removal.DONE, Removal.UNKNOWN));
    sweep("a", "b");
    var unconfirmed = attempts.get(1);

    assertThat(backUp(attempts.getFirst())).isZero();
    assertThatThrownBy(() -> backUp(unconfirmed))
        .hasMessageContaining("try again after 1970-01-01T00:20:10Z");
    elapsed = REMOVAL_DELAY;
    assertThat(backUp(unconfirmed)).isEqualTo(SweepMarkers.LEASE);
    assertThat(store.files).isEmpty();
  }

  @Test
  void waitsForSlowSweepOfEarlierRelease() {
    store.write(SWEEPS + "/old", new byte[0]);
    onPause =
        () -> {
          if (elapsed.toSeconds() == 150) {
            store.remove(SWEEPS + "/old");
          }
        };

    assertThat(backUp("a")).hasSeconds(150);
  }

  @Test
  void aDamagedMarkerStandsForAllFiles() {
    var name = new SweepMarkers(repository, new VirtualScheduler()).write(newId(), List.of("x"));
    var content = Objects.requireNonNull(store.files.get(name)).content();
    store.write(name, content.replace('x', 'y').getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(() -> backUp("x")).hasMessageContaining("unconfirmed deletion");
  }

  @Test
  void readsEachDescriptorOnceForTheBasesOfAllCollections() {
    var collections = Stream.generate(this::newId).limit(10).toList();
    for (var collection : collections) {
      var origin = new StoredBackup.Origin(0, 0, null, null, collection, null, null);
      var base =
          new BackupDescriptor(
              SnapshotHeader.FORMAT, 0, 0, 0, List.of(), Map.of(), origin, List.of());
      store.write("backups/" + collection + ".json", base.toBytes());
    }
    var index = new BaseIndex(repository);

    collections.forEach(one -> assertThat(index.basesOf(one)).containsOnlyKeys(one.toString()));
    assertThat(store.reads).isEqualTo(10);

    sweeper.deleteBases(
        List.of(collections.get(0).toString(), collections.get(1).toString(), "gone"));
    assertThat(index.basesOf(collections.getFirst())).isEmpty();
    assertThat(store.reads).as("one sweep").isEqualTo(10 + 8);
  }

  @Test
  void aDescriptorThatStopsASweepBecomesADamagedBase() {
    store.write("backups/base.json", EMPTY.toBytes());
    var index = new BaseIndex(repository);
    assertThat(index.damageOf("base", 0)).isEmpty();
    // Neither its size nor its time shows the damage.
    store.write("backups/base.json", new byte[EMPTY.toBytes().length]);

    sweep("a");
    assertThat(repository.keys(0)).containsExactly("a");
    assertThat(index.damageOf("base", 1).orElseThrow().unreadable()).isTrue();

    sweeper.deleteBases(List.of("base"));
    assertThat(store.files).isEmpty();
  }

  @Test
  void aDescriptorThatCannotBeAccessedKeepsItsFiles(@TempDir Path folder) throws IOException {
    var local = new FolderSnapshotStore(folder);
    local.write(BackupRepository.dataFile(0, "a"), new byte[1]);
    Files.createSymbolicLink(folder.resolve("backups/base.json"), Path.of("base.json"));
    var files =
        new BackupRepository(
            local,
            new TemporaryFiles(folder.resolve("tmp"), new PeerId(1), folder, this::newId),
            new MemoryBudget(16 << 20, Duration.ZERO));

    new BackupSweeper(files, new VirtualScheduler(), this::newId).discard(Set.of("a"));

    assertThat(files.keys(0)).containsExactly("a");
  }

  private record Entry(SnapshotStore.StoredFile file, String content) {}

  private final class Store implements SnapshotStore {
    private final Map<String, Entry> files = new TreeMap<>();
    private int reads;

    @Override
    public List<StoredFile> list(String folder) {
      return files.values().stream()
          .map(Entry::file)
          .filter(file -> file.name().equals(folder + "/" + file.shortName()))
          .toList();
    }

    @Override
    public List<String> listFolders(String folder) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<StoredFile> find(String name) {
      return Optional.ofNullable(files.get(name)).map(Entry::file);
    }

    @Override
    public InputStream read(String name) {
      reads++;
      var entry =
          Optional.ofNullable(files.get(name)).orElseThrow(() -> BackupRepository.notFound(name));
      return new ByteArrayInputStream(entry.content().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void add(Path file, String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(String name, byte[] content) {
      var file = new StoredFile(name, content.length, Instant.EPOCH.plus(elapsed));
      files.put(name, new Entry(file, new String(content, StandardCharsets.UTF_8)));
    }

    @Override
    public void remove(String name) {
      files.remove(name);
    }

    @Override
    public Removal tryRemove(String name) {
      attempts.add(find(name).orElseThrow().shortName());
      var outcome = Objects.requireNonNullElse(outcomes.poll(), Removal.DONE);
      if (outcome == Removal.DONE) {
        remove(name);
      }
      return outcome;
    }

    @Override
    public Duration maxRemovalDelay() {
      return REMOVAL_DELAY;
    }
  }

  private final class VirtualScheduler implements Scheduler {
    @Override
    public long nanoTime() {
      return elapsed.toNanos();
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      elapsed = elapsed.plus(delay);
      onPause.run();
      executor.execute(task);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }
}
