package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PortableFileNamesTest {
  @Test
  void plainNamesAreTheirOwnFolders() {
    assertThat(List.of("books", "my-docs_v1.2", "a b+c%d~", ".hidden", "x".repeat(200)))
        .allMatch(name -> PortableFileNames.portable(name).equals(name));
  }

  @Test
  void otherNamesGetDistinctFoldersInLowerCaseAscii() {
    var names =
        List.of(
            "Books",
            "BOOKS",
            "books.",
            "books ",
            "b\u00fccher",
            "bu\u0308cher",
            "a\nb",
            ".",
            "..",
            "x".repeat(201),
            "\uD83D\uDC4D".repeat(255),
            PortableFileNames.portable("Books"));

    assertThat(names.stream().map(PortableFileNames::portable))
        .doesNotHaveDuplicates()
        .allMatch(folder -> folder.matches("[a-z0-9_-]{1,40}~[0-9a-f]{32}"));
  }

  @Test
  void theFolderOfANameIsPartOfTheStorageFormat() {
    assertThat(PortableFileNames.portable("Books"))
        .isEqualTo("books~9da7f76bc81d2f4e5ee6a83817f7a1db");
  }

  @Test
  void namesAreUtf8OnTheDisk(@TempDir Path folder) {
    var file = PortableFileNames.resolve(folder, "b\u00fc/50% \u00e4");
    LocalDisk.INSTANCE.createFolder(file.resolveSibling(""));

    LocalDisk.INSTANCE.replace(file, new byte[1]);

    assertThat(file.toUri().getRawPath()).endsWith("/b%C3%BC/50%25%20%C3%A4");
    assertThat(LocalDisk.INSTANCE.list(folder)).containsExactly("b\u00fc");
    assertThat(LocalDisk.INSTANCE.list(file.resolveSibling(""))).containsExactly("50% \u00e4");
  }
}
