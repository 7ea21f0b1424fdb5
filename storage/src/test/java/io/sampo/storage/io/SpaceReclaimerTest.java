package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceReclaimerTest {
  private static final int STEPS = 3;
  private static final int BYTES = STEPS * WriteBehind.STEP_BYTES;

  @TempDir Path folder = Path.of(".");
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final SpaceReclaimer reclaimer = new SpaceReclaimer((_, task) -> tasks.add(task));

  @BeforeEach
  void largeFile() throws IOException {
    var store = Files.getFileStore(folder);
    assumeTrue(store.type().equals("ext4") && store.getUsableSpace() > 2L << 30);
    var content = new byte[BYTES];
    content[BYTES - 1] = 7;
    Files.write(file(), content);
  }

  private Path file() {
    return folder.resolve("large");
  }

  private int runAll() {
    int count = 0;
    for (; !tasks.isEmpty(); count++) {
      tasks.remove().run();
    }
    return count;
  }

  @Test
  void theNameGoesAtOnceAndTheContentInSteps() throws IOException {
    reclaimer.delete(file());

    assertThat(file()).doesNotExist();
    assertThat(runAll()).isEqualTo(STEPS);
  }

  @Test
  void anotherNameKeepsAll() throws IOException {
    var other = Files.createLink(folder.resolve("other"), file());

    reclaimer.delete(file());
    runAll();

    assertThat(other).hasSize(BYTES);
  }

  @Test
  void aReaderKeepsAllHoweverLongItTakes() throws IOException {
    try (var reader = FileChannel.open(file())) {
      reclaimer.delete(file());
      runAll();

      assertThat(reader.size()).isEqualTo(BYTES);
    }
  }

  @Test
  void stepsWaitForTheEndOfAMappingWhoseChannelIsClosed() throws IOException {
    try (var arena = Arena.ofConfined()) {
      MemorySegment mapped;
      try (var channel = FileChannel.open(file())) {
        mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, BYTES, arena);
      }
      reclaimer.delete(file());
      tasks.remove().run();

      assertThat(mapped.get(ValueLayout.JAVA_BYTE, BYTES - 1)).isEqualTo((byte) 7);
    }
    assertThat(runAll()).isEqualTo(STEPS);
  }
}
