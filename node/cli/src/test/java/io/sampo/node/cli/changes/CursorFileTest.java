package io.sampo.node.cli.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CursorFileTest {
  @Test
  void aPrivateFileStaysPrivate(@TempDir Path folder) throws IOException {
    var permissions = PosixFilePermissions.fromString("rw-------");
    var path =
        Files.setPosixFilePermissions(Files.createFile(folder.resolve("cursor")), permissions);

    CursorFile.open(path).write("abc");

    assertThat(path).hasContent("abc");
    assertThat(Files.getPosixFilePermissions(path)).isEqualTo(permissions);
  }
}
