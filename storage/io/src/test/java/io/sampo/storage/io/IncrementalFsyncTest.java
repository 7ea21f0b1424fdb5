package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncrementalFsyncTest {
  @TempDir Path folder;

  private final AtomicInteger forced = new AtomicInteger();

  /** Returns a disk that runs the given action on each fsync. */
  private Disk disk(Runnable force) {
    var file =
        (DiskFile)
            Proxy.newProxyInstance(
                DiskFile.class.getClassLoader(),
                new Class<?>[] {DiskFile.class},
                (_, method, _) -> {
                  if (method.getName().equals("force")) {
                    force.run();
                    forced.incrementAndGet();
                  }
                  return null;
                });
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, _, _) -> file);
  }

  @Test
  void theDiskIsNeverMoreThanTwoStepsBehind() throws Exception {
    var free = new CountDownLatch(1);
    var behind = new IncrementalFsync(disk(() -> await(free)));
    behind.wrote(folder, IncrementalFsync.STEP_BYTES);
    behind.wrote(folder, IncrementalFsync.STEP_BYTES - 1);
    assertThat(forced).hasValue(0);

    var writer = Thread.ofVirtual().start(() -> behind.wrote(folder, 1));
    assertThat(writer.join(java.time.Duration.ofMillis(50))).isFalse();
    free.countDown();
    writer.join();
    behind.await();
    assertThat(forced).hasValue(2);
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aBackgroundSyncFailureIsReportedToTheNextWrite() {
    var lost = new StorageException(new StorageFailure.Lost(folder, "unplugged"));
    var behind =
        new IncrementalFsync(
            disk(() -> {
              throw lost;
            }));
    behind.wrote(folder, IncrementalFsync.STEP_BYTES);

    assertThatThrownBy(() -> behind.wrote(folder, IncrementalFsync.STEP_BYTES)).isSameAs(lost);
    assertThatThrownBy(behind::await).isSameAs(lost);
  }

  @Test
  void writesAllOfAFile() throws Exception {
    var behind = new IncrementalFsync(LocalDisk.INSTANCE);
    var content = new byte[IncrementalFsync.STEP_BYTES + 5];
    content[content.length - 1] = 1;
    var file = folder.resolve("file");
    try (var out = behind.write(file)) {
      out.write(content, 0, content.length);
    }
    behind.await();
    try (var open = LocalDisk.INSTANCE.open(file)) {
      IncrementalFsync.force(open);
    }

    assertThat(Files.readAllBytes(file)).isEqualTo(content);
  }
}
