package io.sampo.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.Optional;

/** The file {@code peer_id}, which keeps a peer's id while it has no Raft state. */
record PeerIdFile(Disk disk, Path storage) {
  Optional<PeerId> read() {
    if (!disk.exists(file())) {
      return Optional.empty();
    }
    var text = new String(disk.read(file()), UTF_8).strip();
    try {
      return Optional.of(new PeerId(Long.parseLong(text)));
    } catch (NumberFormatException e) {
      throw new StorageException(
          new StorageFailure.Corrupt(file(), 0, "it holds no peer id but " + text), e);
    }
  }

  /** Writes the id unless the file has it. */
  void write(PeerId id) {
    if (!read().equals(Optional.of(id))) {
      disk.replace(file(), (id + "\n").getBytes(UTF_8));
    }
  }

  private Path file() {
    return storage.resolve("peer_id");
  }
}
