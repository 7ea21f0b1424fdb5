package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileHolesTest {
  @Test
  void writesOnlyTheBlocksThatHaveContent() {
    var bytes = ByteBuffer.allocate(20_000).put(5_000, (byte) 1).put(15_000, (byte) 1);
    var written = new ArrayList<String>();

    FileHoles.write(bytes, 1_000, (part, at) -> written.add(at + "+" + part.remaining()));

    assertThat(written).containsExactly("4096+4096", "12288+4096");
    assertThat(bytes.remaining()).isEqualTo(20_000);
  }

  @Test
  void aStreamKeepsAllContentAndItsLength(@TempDir Path folder) throws IOException {
    var random = new Random(1);
    for (int round = 0; round < 30; round++) {
      var content = new byte[1 + random.nextInt(50_000)];
      random.ints(round % 5, 0, content.length).forEach(at -> content[at] = 7);
      var file = folder.resolve("file-" + round);
      try (var out = ImmutableFileOperations.writeWithHoles(file)) {
        for (int at = 0; at < content.length; ) {
          int length = Math.min(random.nextInt(20_000), content.length - at);
          out.write(content, at, length);
          at += length;
        }
      }

      assertThat(Files.readAllBytes(file)).isEqualTo(content);
    }
  }
}
