package io.sampo.access;

import io.sampo.cluster.control.membership.MembershipMessages;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.network.TlsFiles;
import io.sampo.node.tls.TlsEngineFactory;
import io.sampo.runtime.keyless.KeylessClients;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** A program that calls a server's peer ports as a node that is no member. */
final class PeerProbe {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private PeerProbe() {}

  /** Returns the line that this program prints for one attempt. */
  static String verdict(int port, boolean hasCredential, boolean isAdmitted) {
    return "port %d, credential %b, admitted %b".formatted(port, hasCredential, isAdmitted);
  }

  /**
   * The arguments are the host, and the credential: a key and a folder of certificates, or empty
   * texts.
   */
  static void main(String[] arguments) throws IOException, GeneralSecurityException {
    probe(arguments[0], false, PeerApiKeys.NONE, Optional.empty());
    probe(arguments[0], true, new PeerApiKeys(List.of(arguments[1])), tls(arguments[2]));
  }

  private static void probe(
      String host, boolean hasCredential, PeerApiKeys keys, Optional<PeerTlsEngineFactory> tls)
      throws IOException {
    var settings =
        new NetworkSettings(
            new PeerAddress("127.0.0.1", 0),
            "127.0.0.1",
            0,
            LIMIT,
            tls,
            new PeerAuthenticationPolicy(keys, false, KeylessClients.ANY, System::nanoTime));
    try (var network = PeerNetwork.start(settings, LIMIT, System::nanoTime)) {
      var p2p = new PeerAddress(host, PeerAddress.DEFAULT_PORT);
      System.out.println(verdict(p2p.port(), hasCredential, askStatus(network, p2p)));
      var control = new PeerAddress(host, HostedServer.CONTROL_PORT);
      System.out.println(verdict(control.port(), hasCredential, introduce(network, control)));
    }
  }

  private static Optional<PeerTlsEngineFactory> tls(String folder)
      throws IOException, GeneralSecurityException {
    if (folder.isEmpty()) {
      return Optional.empty();
    }
    var files =
        new TlsFiles(
            Path.of(folder, "VALID.crt"),
            Path.of(folder, "peer.key"),
            Optional.of(Path.of(folder, "trusted.crt")),
            Optional.empty());
    return Optional.of(new TlsEngineFactory(files, System::nanoTime));
  }

  private static boolean askStatus(PeerNetwork network, PeerAddress target) {
    var call = MembershipMessages.STATUS;
    var request = call.request().write(new MembershipMessages.StatusRequest(1, 0, false));
    try {
      network.ask(target, call.service(), request, LIMIT).toCompletableFuture().join();
      return true;
    } catch (CompletionException e) {
      System.out.println(e.getCause());
      return false;
    }
  }

  /** Claims to be a member. The control port never replies, and closes what it refuses. */
  private static boolean introduce(PeerNetwork network, PeerAddress target) throws IOException {
    network.identify(UUID.randomUUID(), 1);
    var introduction = network.controlPortGuard().introduce("127.0.0.1", target.port());
    var message =
        ByteBuffer.allocate(3 + introduction.length)
            .put((byte) 'I')
            .putShort((short) introduction.length)
            .put(introduction);
    try (var socket = new Socket(target.host(), target.port())) {
      socket.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
      socket.getOutputStream().write(message.array());
      try {
        return socket.getInputStream().read() >= 0;
      } catch (SocketTimeoutException _) {
        return true;
      } catch (SocketException _) {
        return false;
      }
    }
  }
}
