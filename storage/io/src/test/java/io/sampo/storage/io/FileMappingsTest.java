package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class FileMappingsTest {
  private static final Disk DISK = LocalDisk.INSTANCE;
  @TempDir Path folder;

  private MemorySegment map(String name, int bytes) {
    var path = folder.resolve(name);
    DISK.createFolder(path.resolveSibling(""));
    try (var file = DISK.create(path)) {
      file.write(ByteBuffer.wrap(new byte[] {7}), bytes - 1);
      return file.map(0, bytes).asSlice(bytes - 1);
    }
  }

  private boolean isMapped(String name) throws IOException {
    return Files.readString(Path.of("/proc/self/maps")).contains(folder.resolve(name).toString());
  }

  @Test
  void unmapsOneShardAtOnceAndFailsItsReaders() throws IOException {
    var slices = List.of(map("a/0/small", 10), map("a/0/large", 2 << 20), map("a/1/small", 10));
    var other = map("b/0/small", 10);

    DISK.detach(folder.resolve("a")).unmap();

    assertThat(isMapped("a")).isFalse();
    for (var slice : slices) {
      assertThatThrownBy(() -> slice.get(ValueLayout.JAVA_BYTE, 0))
          .isInstanceOf(IllegalStateException.class);
    }
    assertThat(other.get(ValueLayout.JAVA_BYTE, 0)).isEqualTo((byte) 7);
    assertThat(map("a/0/small", 10).get(ValueLayout.JAVA_BYTE, 0)).isEqualTo((byte) 7);
  }

  @Test
  @Timeout(120)
  void collectsAMappingOnlyWhenNoSliceIsInUse() throws IOException {
    var used = map("a/0/used", 2 << 20);
    var _ = map("a/0/unused", 2 << 20).byteSize();

    while (isMapped("a/0/unused")) {
      System.gc();
    }

    assertThat(used.get(ValueLayout.JAVA_BYTE, 0)).isEqualTo((byte) 7);
    assertThat(used.isReadOnly()).isTrue();
  }
}
