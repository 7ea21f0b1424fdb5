package io.sampo.cluster.peer;

import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code peer_id}, which keeps a peer's id while it has no Raft state. */
record PeerIdFile(Disk disk, Path storage) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerIdFile.class);

  /** Throws {@link StorageException} if the file is damaged. */
  Optional<PeerId> read() {
    return file()
        .read(text -> text.strip().matches("\\d{1,18}"))
        .map(text -> new PeerId(Long.parseLong(text.strip())));
  }

  /** Writes the id unless the file has it. */
  void write(PeerId id) {
    try {
      if (read().equals(Optional.of(id))) {
        return;
      }
    } catch (StorageException e) {
      e.throwUnlessDamage();
      LOG.warn("{}. Writing it again", e.getMessage());
    }
    file().write(id + "\n");
  }

  private CheckedFile file() {
    return new CheckedFile(disk, storage.resolve("peer_id"));
  }
}
