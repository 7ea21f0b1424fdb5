package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageExceptionTest {
  private static final Disk DISK = LocalDisk.INSTANCE;

  @TempDir Path folder;

  @Test
  void anErrorThatSaysNothingAboutTheFileIsNoDamage() {
    for (var error :
        List.of(
            new FileSystemException("Input/output error", null, "Too many open files"),
            new AccessDeniedException("rows"),
            new IOException("Map failed", new OutOfMemoryError("Map failed")),
            new ClosedByInterruptException())) {
      assertThat(
              List.of(
                  StorageException.of(folder, error),
                  StorageException.ofRead(folder, 0, error),
                  StorageException.ofLevelDb(folder, new IllegalStateException(error))))
          .allSatisfy(e -> assertThat(e.failure()).isInstanceOf(StorageFailure.Unavailable.class));
    }
  }

  @Test
  void anUnknownErrorIsDamageOnlyIfLevelDbHasFoundItItself() {
    var error = new IOException("block checksum mismatch");
    assertThat(StorageException.of(folder, error).isDamage()).isFalse();
    assertThat(StorageException.ofRead(folder, 0, error).isDamage()).isFalse();
    assertThat(StorageException.ofLevelDb(folder, error).isDamage()).isTrue();
  }

  @Test
  void aMissingOrUnreadableFileIsDamage() {
    for (var error :
        List.of(new NoSuchFileException("rows"), new IOException("Input/output error"))) {
      assertThat(StorageException.of(folder, error).failure())
          .isInstanceOf(StorageFailure.Lost.class);
      assertThat(StorageException.ofRead(folder, 0, error).failure())
          .isInstanceOf(StorageFailure.Corrupt.class);
    }
  }

  @Test
  void anErrorIsRecognizedByTheTextThatTheCLibraryGivesIt() {
    assertThatThrownBy(() -> DISK.read(folder)) // EISDIR
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDamage()).isTrue());
  }

  @Test
  void aFileIsAbsentOnlyIfThatIsKnown() throws IOException {
    var file = Files.createFile(folder.resolve("file"));
    assertThat(List.of(folder.resolve("no"), file.resolve("no"), folder.resolve("n".repeat(300))))
        .noneMatch(DISK::exists);

    var loop = Files.createSymbolicLink(folder.resolve("loop"), Path.of("loop"));
    assertThatThrownBy(() -> DISK.exists(loop)).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> DISK.listIfExists(loop)).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> ImmutableFileOperations.isFile(loop))
        .isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> ImmutableFileOperations.isFolder(loop))
        .isInstanceOf(StorageException.class);
  }
}
