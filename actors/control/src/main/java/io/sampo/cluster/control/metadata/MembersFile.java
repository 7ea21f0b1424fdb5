package io.sampo.cluster.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.raft.MemberId;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code members}, by which a peer that has lost its Raft store finds its cluster. Its
 * lines are copies of the peer's member id, the {@link Lineage} and the {@link PeerRegistry}.
 */
public record MembersFile(Disk disk, Path storage) {
  private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

  /** Returns the membership without its catalog, or empty if the file is missing or damaged. */
  public Optional<StoredMembership> read() {
    return readText().map(MembersFile::parse);
  }

  /** Writes the file unless it has this content. Only warns of a failure. */
  public void write(MemberId member, Lineage lineage, PeerRegistry peers) {
    var text =
        String.join(
            "\n",
            Long.toString(member.value()),
            new String(RaftLogEntryCodec.bytes(lineage, Lineage.class), UTF_8),
            new String(RaftLogEntryCodec.bytes(peers, PeerRegistry.class), UTF_8),
            "");
    try {
      if (!readText().equals(Optional.of(text))) {
        file().write(text);
      }
    } catch (StorageException e) {
      LOG.warn("Cannot store the list of members: {}", e.getMessage());
    }
  }

  private static StoredMembership parse(String text) {
    var lines = text.lines().toList();
    return new StoredMembership(
        new MemberId(Long.parseLong(lines.get(0))),
        RaftLogEntryCodec.read(lines.get(1).getBytes(UTF_8), Lineage.class),
        ClusterState.of(RaftLogEntryCodec.read(lines.get(2).getBytes(UTF_8), PeerRegistry.class)));
  }

  private Optional<String> readText() {
    try {
      return file().read();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      LOG.warn("Ignoring the stored list of members: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private CheckedFile file() {
    return new CheckedFile(disk, storage.resolve("members"));
  }
}
