package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedFileTest {
  @TempDir Path folder;

  private static boolean isNumber(String text) {
    return text.matches("\\d+\n?");
  }

  private CheckedFile file() {
    return new CheckedFile(LocalDisk.INSTANCE, folder.resolve("small"));
  }

  @Test
  void readsWhatWasWritten() {
    assertThat(file().read()).isEmpty();
    for (var text : List.of("", "12\n", "two\nlïnes")) {
      file().write(text);
      assertThat(file().read()).contains(text);
    }
  }

  @Test
  void readsTheOldFormOnlyIfThereIsOne() throws IOException {
    Files.writeString(file().path(), "12\n");

    assertThat(file().read(CheckedFileTest::isNumber)).contains("12\n");
    assertThatThrownBy(file()::read).isInstanceOf(StorageException.class);
  }

  @Test
  void noFlippedBitOrShorterFilePassesForEitherForm() throws IOException {
    var intact = CheckedFile.encode("1234\n");
    for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
      var flipped = intact.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      for (var content : List.of(flipped, Arrays.copyOf(intact, bit / Byte.SIZE))) {
        Files.write(file().path(), content);
        assertThatThrownBy(() -> file().read(CheckedFileTest::isNumber))
            .hasMessageContaining("small is damaged");
      }
    }
  }
}
