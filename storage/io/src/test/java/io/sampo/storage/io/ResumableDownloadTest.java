package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResumableDownloadTest {
  private static final int LENGTH = 2 * FileLengthAndChecksums.BLOCK + 1000;

  @TempDir Path folder;

  private final byte[] content = new byte[LENGTH];
  private FileLengthAndChecksums extent = FileLengthAndChecksums.EMPTY;
  private Path path = Path.of("");

  @BeforeEach
  void content() {
    new Random(7).nextBytes(content);
    var checksums = new Checksums();
    checksums.update(ByteBuffer.wrap(content));
    extent = new FileLengthAndChecksums(LENGTH, checksums.values());
    path = folder.resolve("file");
  }

  private ResumableDownload open() {
    return ResumableDownload.open(LocalDisk.INSTANCE, path, extent);
  }

  private ByteBuffer bytes(long from, long to) {
    return ByteBuffer.wrap(content, (int) from, (int) (to - from)).slice();
  }

  @Test
  void hasItsNameOnceItIsWhole() {
    try (var file = open()) {
      assertThat(file.append(bytes(0, LENGTH - 1))).isFalse();
      assertThat(path).doesNotExist();
      assertThat(file.append(bytes(LENGTH - 1, LENGTH))).isTrue();
    }
    assertThat(path).hasBinaryContent(content);
    assertThat(LocalDisk.INSTANCE.read(path)).isEqualTo(content);
  }

  @Test
  void goesOnBehindTheLastWholeBlockThatIsRight() {
    try (var file = open()) {
      file.append(bytes(0, 2 * FileLengthAndChecksums.BLOCK + 10));
    }
    try (var file = open()) {
      assertThat(file.lengthBytes()).isEqualTo(2 * FileLengthAndChecksums.BLOCK);
    }
    var unfinished = folder.resolve("file.part");
    try (var damaged = LocalDisk.INSTANCE.open(unfinished)) {
      damaged.write(ByteBuffer.wrap(new byte[100]), FileLengthAndChecksums.BLOCK + 5);
    }
    try (var file = open()) {
      assertThat(file.lengthBytes()).isEqualTo(FileLengthAndChecksums.BLOCK);
      assertThat(file.append(bytes(FileLengthAndChecksums.BLOCK, LENGTH))).isTrue();
    }
    assertThat(path).hasBinaryContent(content);
  }

  @Test
  void wantsADamagedBlockAgain() {
    try (var file = open()) {
      file.append(bytes(0, FileLengthAndChecksums.BLOCK + 1));
      assertThatThrownBy(() -> file.append(ByteBuffer.allocate(FileLengthAndChecksums.BLOCK)))
          .isInstanceOf(StorageException.class);
      assertThat(file.lengthBytes()).isEqualTo(FileLengthAndChecksums.BLOCK);
      file.append(bytes(FileLengthAndChecksums.BLOCK, 2 * FileLengthAndChecksums.BLOCK));
      assertThatThrownBy(() -> file.append(ByteBuffer.allocate(1000)))
          .hasMessageContaining("last block");
      assertThat(file.lengthBytes()).isEqualTo(2 * FileLengthAndChecksums.BLOCK);
      assertThat(file.append(bytes(2 * FileLengthAndChecksums.BLOCK, LENGTH))).isTrue();
    }
    assertThat(path).hasBinaryContent(content);
  }

  @Test
  void takesNoMoreThanThereIs() {
    try (var file = open()) {
      assertThatThrownBy(() -> file.append(ByteBuffer.allocate(LENGTH + 1)))
          .hasMessageContaining("more came");
    }
  }

  @Test
  void zerosReplaceTheBytesOfADamagedAttempt() {
    var noise = ByteBuffer.wrap(content.clone());
    Arrays.fill(content, 5000, LENGTH, (byte) 0);
    var checksums = new Checksums();
    checksums.update(ByteBuffer.wrap(content));
    extent = new FileLengthAndChecksums(LENGTH, checksums.values());
    int last = 2 * FileLengthAndChecksums.BLOCK;

    try (var file = open()) {
      assertThatThrownBy(() -> file.append(noise.slice())).isInstanceOf(StorageException.class);
      file.append(bytes(0, last));
      assertThatThrownBy(() -> file.append(noise.slice(last, LENGTH - last)))
          .isInstanceOf(StorageException.class);
      assertThat(file.append(bytes(file.lengthBytes(), LENGTH))).isTrue();
    }

    assertThat(Arrays.mismatch(LocalDisk.INSTANCE.read(path), content)).isEqualTo(-1);
  }
}
