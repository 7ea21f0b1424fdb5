package io.sampo.peers;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;

/** A name service for peers, which a test can change while they run. */
public record HostsFile(Path file) {
  /** Makes this file the peer's only name service from its next start. */
  public void install(Peer peer) {
    peer.addJavaOption("-Djdk.net.hosts.file=" + file);
  }

  /** Replaces all names at once. */
  public void publish(Map<String, String> addressByName) {
    var text = new StringBuilder("127.0.0.1 localhost ");
    text.append(Uncheck.get(InetAddress::getLocalHost).getHostName()).append('\n');
    addressByName.forEach((name, address) -> text.append(address + " " + name + "\n"));
    Peer.replace(file, text);
  }
}
