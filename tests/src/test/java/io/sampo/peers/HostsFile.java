package io.sampo.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** A name service for peers, which a test can change while they run. */
public record HostsFile(Path file) {
  /** Makes this file the peer's only name service from its next start. */
  public void install(Peer peer) {
    peer.addJavaOption("-Djdk.net.hosts.file=" + file);
  }

  /** Replaces all names at once. */
  public void publish(Map<String, String> addressByName) {
    try {
      var text = new StringBuilder("127.0.0.1 localhost ");
      text.append(InetAddress.getLocalHost().getHostName()).append('\n');
      addressByName.forEach(
          (name, address) -> text.append(address).append(' ').append(name).append('\n'));
      var next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
