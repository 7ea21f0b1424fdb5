package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamedInputStreamTest {
  @Test
  void aReadErrorNamesTheFile(@TempDir Path folder) throws IOException {
    var file = Files.write(folder.resolve("a.snapshot"), new byte[] {-1, 2});
    var in = new NamedInputStream(file, Files.newInputStream(file));
    assertThat(in.read()).isEqualTo(255);

    in.close();

    assertThatThrownBy(in::readAllBytes)
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith(file.toString());
  }
}
