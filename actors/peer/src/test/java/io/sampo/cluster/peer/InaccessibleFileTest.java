package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A link to itself stands for a file whose state is unknown, because even root cannot read it. */
class InaccessibleFileTest {
  @TempDir Path storage;

  @ParameterizedTest
  @ValueSource(strings = {"members", "raft", "removed", "collections"})
  void aVolumeDoesNotPassForEmpty(String name) throws IOException {
    block(name);
    assertThatThrownBy(() -> PeerVolume.read(LocalDisk.INSTANCE, storage))
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDamage()).isFalse());
  }

  @Test
  void aPeerDoesNotForgetItsId() throws IOException {
    block("peer_id");
    assertThatThrownBy(new PeerIdFile(LocalDisk.INSTANCE, storage)::read)
        .isInstanceOf(StorageException.class);
  }

  @Test
  void aNodeDoesNotForgetTheHistoryOfItsClock() throws IOException {
    block("clock_history");
    assertThatThrownBy(new ClockFile(LocalDisk.INSTANCE, storage)::read)
        .isInstanceOf(StorageException.class);
  }

  private void block(String name) throws IOException {
    Files.createSymbolicLink(storage.resolve(name), Path.of(name));
  }
}
