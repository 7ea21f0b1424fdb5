package io.sampo.storage.journal;

import static io.sampo.storage.journal.JournalFixture.get;
import static io.sampo.storage.journal.JournalFixture.numbers;
import static io.sampo.storage.journal.JournalFixture.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ChainedExecutor;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A journal whose caller is a chained task, as the plug-in's actor is. */
@Timeout(60)
class ChainedCommitTest {
  private final ChainedExecutor caller = new ChainedExecutor("caller", 1);

  @TempDir Path folder;

  @AfterEach
  void stop() {
    caller.shutdown();
  }

  /** Calls a journal that has no step scheduled, unless its cleaner is still at work. */
  private <T> T call(Journal journal, Supplier<CompletableFuture<T>> request) {
    JournalFixture.letReclaim(journal);
    return get(CompletableFuture.supplyAsync(request, caller).thenCompose(response -> response));
  }

  @Test
  void aCallerThatFillsTheQueueDoesNotWaitForItsOwnThread() {
    var settings = JournalFixture.settings(folder);
    int writes = 2 * settings.queueLength();
    try (var journal = open(settings)) {
      call(
          journal,
          () -> {
            for (int i = 1; i < writes; i++) {
              journal.append(TestEvent.singles("a", i, i));
            }
            return journal.append(TestEvent.singles("a", writes, writes));
          });

      assertThat(numbers(journal, "a")).hasSize(writes);
    }
  }

  @Test
  void closingCommitsTheCallersOwnWrite() {
    var journal = open(folder);
    call(
        journal,
        () -> {
          var written = journal.append(TestEvent.singles("a", 1, 1));
          journal.close();
          return written;
        });

    try (var reopened = open(folder)) {
      assertThat(numbers(reopened, "a")).containsExactly(1L);
    }
  }

  @Test
  void aResponseDoesNotWaitForThePeriodicFsyncAfterIt() {
    var files = new FaultyFiles(folder);
    var settings = JournalFixture.settings(folder, JournalSettings.Fsync.INTERVAL);
    var clock = new AtomicLong();
    try (var journal =
            Journal.open(
                files, settings, new JournalStats(), clock::get, JournalFixture.NO_HOLDS, Set::of);
        var gate = new FsyncGate()) {
      files.beforeForce = gate;
      clock.set(settings.fsyncInterval().toNanos());

      call(
          journal,
          () -> journal.append(TestEvent.singles("a", 1, 1)).thenRunAsync(gate::open, caller));

      gate.awaitReached();
      assertThat(get(journal.append(TestEvent.singles("a", 2, 2)))).hasSize(1);
    }
  }
}
