package io.sampo.storage.index.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.io.StorageException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GraphBuildMemoryAllocatorTest {
  private static final long MAX_BYTES = 1 << 20;

  @TempDir Path folder;

  @Test
  void largeBuffersUseAnUnlinkedFile() {
    var scratch = folder.resolve("scratch");
    try (var workspace = new GraphBuildMemoryAllocator(LocalDisk.INSTANCE, scratch, MAX_BYTES)) {
      var small = workspace.allocate(MAX_BYTES);
      var large = workspace.allocate(3 * MAX_BYTES + 64);
      assertThat(small.isMapped()).isFalse();
      assertThat(large.isMapped()).isTrue();
      assertThat(large.byteSize()).isEqualTo(3 * MAX_BYTES + 64);
      assertThat(large.mismatch(MemorySegment.ofArray(new byte[(int) large.byteSize()])))
          .isEqualTo(-1);
      large.set(ValueLayout.JAVA_INT, 3 * MAX_BYTES, 7);
      assertThat(large.get(ValueLayout.JAVA_INT, 3 * MAX_BYTES)).isEqualTo(7);
      assertThat(folder).isEmptyDirectory();
    }
  }

  @Test
  void scratchFilesLeaveTheDisksReserveAlone() {
    record Volume(long usableBytes, long totalBytes) implements DiskBudget.Volume {}
    var disk = new ScriptedDisk();
    disk.budget(DiskBudget.of(new Volume(4 << 20, 40 << 20), () -> 0));

    try (var workspace = new GraphBuildMemoryAllocator(disk, folder.resolve("scratch"), 0)) {
      assertThat(workspace.allocate(1 << 20).byteSize()).isEqualTo(1 << 20);
      assertThatThrownBy(() -> workspace.allocate(4 << 20))
          .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDiskFull()).isTrue());
    }
  }
}
