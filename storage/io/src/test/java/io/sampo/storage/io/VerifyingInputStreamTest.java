package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VerifyingInputStreamTest {
  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  @TempDir Path folder;

  private final byte[] content = new byte[BLOCK + 100];
  private final FileLengthAndChecksums extent;

  VerifyingInputStreamTest() {
    new Random(1).nextBytes(content);
    var checksums = new Checksums();
    checksums.update(ByteBuffer.wrap(content));
    extent = new FileLengthAndChecksums(content.length, checksums.values());
  }

  private Path write(int lengthBytes) throws IOException {
    return Files.write(folder.resolve("rows"), Arrays.copyOf(content, lengthBytes));
  }

  @Test
  void endsWhereTheManifestDoes() throws IOException {
    try (var in = VerifyingInputStream.open(write(content.length + 9), extent)) {
      assertThat(Arrays.mismatch(in.readAllBytes(), content)).isNegative();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, BLOCK})
  void aReaderThatStopsAtTheLastByteLearnsOfDamage(int block) throws IOException {
    content[block + 99] ^= 1;
    var file = write(content.length);

    try (var in = VerifyingInputStream.open(file, extent)) {
      assertThatThrownBy(() -> in.readNBytes(content.length))
          .hasMessageContaining(
              "rows is damaged: checksum mismatch in its 16 MiB block number "
                  + (block / BLOCK + 1));
    }
    VerifyingInputStream.verifyBlock(file, extent, BLOCK - block);
    assertThatThrownBy(() -> VerifyingInputStream.verifyBlock(file, extent, block + 50L))
        .hasMessageContaining("checksum");
  }

  @Test
  void aShortMissingOrUnreadableFileIsDamaged() throws IOException {
    for (var file : List.of(write(10), folder.resolve("missing"), folder)) {
      assertThatThrownBy(
              () -> VerifyingInputStream.verifyBlock(file, extent, file.equals(folder) ? 0 : BLOCK))
          .hasMessageContaining("is damaged");
    }
  }
}
