package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SectorChecksumsTest {
  private static final int LENGTH = 2_000_100;
  private static final int CHUNK = 1 << 20;

  private final ScriptedDisk disk = new ScriptedDisk();
  private final Random random = new Random(1);
  private Path path;
  private AppendFile file;

  @BeforeEach
  void write(@TempDir Path folder) {
    path = folder.resolve("data");
    file = AppendFile.create(disk, path, CHUNK);
    file.useSectorChecksums();
    file.appendHole(700);
    while (file.lengthBytes() < LENGTH) {
      append((int) Math.min(random.nextInt(3000), LENGTH - file.lengthBytes()));
    }
  }

  @AfterEach
  void close() {
    file.close();
  }

  private void append(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    file.append(ByteBuffer.wrap(bytes));
  }

  private void reopenSealed() {
    file.seal();
    file.force();
    file = AppendFile.openSealed(disk, path, CHUNK, file.extent());
    file.useSectorChecksums();
  }

  /** The block is damaged, so the other sectors can pass only by their own checksums. */
  private void assertOnlyOneSectorFails() {
    FileDamage.FLIPPED_BIT.apply(path, 5200);
    file.verify(0, 5120);
    file.verify(5632, file.lengthBytes() - 5632);
    assertThatThrownBy(() -> file.verify(5119, 2)).hasMessageContaining(path + " is damaged");
  }

  @Test
  void aGrowingFileIsVerifiedBySectorBeforeItsFlush() {
    assertOnlyOneSectorFails();
  }

  @Test
  void aSealedFileIsVerifiedBySectorAtEachUse() {
    reopenSealed();
    file.verify(0, LENGTH);
    assertOnlyOneSectorFails();
  }

  @Test
  void appendsAfterACrashReplaceTheChecksumsOfLostOnes() {
    var flushed = file.extent();
    append(5000);
    file.force();
    file.close();
    file = AppendFile.open(disk, path, CHUNK, flushed);
    file.useSectorChecksums();
    append(3000);
    file.force();
    assertOnlyOneSectorFails();
  }

  @ParameterizedTest
  @EnumSource
  void damagedChecksumsAreRestoredFromAnIntactBlock(FileDamage damage) {
    reopenSealed();
    file.verify(0, LENGTH);
    damage.apply(SectorChecksums.fileOf(path), 4096);
    file.verify(0, LENGTH);
    assertOnlyOneSectorFails();
  }

  @Test
  void aFileWithoutChecksumsGetsThemAtItsFirstUse() {
    reopenSealed();
    disk.delete(SectorChecksums.fileOf(path));
    file.verify(0, 1);
    assertOnlyOneSectorFails();
  }

  @Test
  void aDamagedBlockGetsNoChecksums() {
    reopenSealed();
    disk.delete(SectorChecksums.fileOf(path));
    FileDamage.FLIPPED_BIT.apply(path, 5200);
    assertThatThrownBy(() -> file.verify(0, 1)).hasMessageContaining(path + " is damaged");
    assertThat(SectorChecksums.fileOf(path)).doesNotExist();
  }

  @Test
  void aFullDiskCostsOneVerificationOfTheBlock() {
    reopenSealed();
    disk.delete(SectorChecksums.fileOf(path));
    disk.room(0);
    file.verify(0, 1);
    disk.delete(SectorChecksums.fileOf(path));
    file.verify(0, LENGTH);
    assertThat(SectorChecksums.fileOf(path)).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  void aWholeVerificationNamesTheDamagedFile(FileDamage damage) {
    file.verify();
    damage.apply(path, 5200);
    assertThatThrownBy(file::verify).hasMessageContaining(path + " is damaged");
  }
}
