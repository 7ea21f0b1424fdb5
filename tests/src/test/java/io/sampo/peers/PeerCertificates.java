package io.sampo.peers;

import io.sampo.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.commons.io.function.Uncheck;

/**
 * The certificates for TLS between the peers of a test, made with {@code openssl}. All have one
 * key, so a test can replace a running peer's certificate with one rename.
 */
public record PeerCertificates(Path folder) {
  /** The certificates that a peer can have. */
  public enum Kind {
    VALID,
    EXPIRED,
    /** Signed by a CA that no peer trusts. */
    UNTRUSTED
  }

  public static final Duration TTL = Duration.ofSeconds(2);

  private static final String FAR_FUTURE = "20991231000000Z";
  private static final String CONFIG =
      """
      [ca]
      default_ca = own
      [own]
      database = index.txt
      serial = serial.txt
      new_certs_dir = .
      default_md = sha256
      unique_subject = no
      policy = any
      [any]
      commonName = supplied
      [authority]
      basicConstraints = critical,CA:true
      [peer]
      basicConstraints = CA:false
      """;

  /** Creates a folder with a certificate of each kind. */
  public static PeerCertificates create(Path folder) {
    Uncheck.run(() -> {
      Files.createDirectory(folder);
      Files.writeString(folder.resolve("ca.cnf"), CONFIG);
      Files.writeString(folder.resolve("index.txt"), "");
      Files.writeString(folder.resolve("serial.txt"), "01\n");
    });
    var certificates = new PeerCertificates(folder);
    certificates.createAuthority("trusted");
    certificates.createAuthority("other");
    certificates.request("peer");
    certificates.issue(Kind.VALID, "trusted", FAR_FUTURE);
    certificates.issue(Kind.EXPIRED, "trusted", "20210101000000Z");
    certificates.issue(Kind.UNTRUSTED, "other", FAR_FUTURE);
    return certificates;
  }

  private void request(String name) {
    run(
        "openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            + " -subj /CN=%1$s -keyout %1$s.key -out %1$s.csr".formatted(name));
  }

  private void createAuthority(String name) {
    request(name);
    sign(
        "-extensions authority -selfsign -keyfile %1$s.key -in %1$s.csr -out %1$s.crt"
            .formatted(name),
        FAR_FUTURE);
  }

  private void issue(Kind kind, String authority, String end) {
    sign(
        "-extensions peer -cert %1$s.crt -keyfile %1$s.key -in peer.csr -out %2$s.crt"
            .formatted(authority, kind),
        end);
  }

  private void sign(String arguments, String end) {
    run(
        "openssl ca -config ca.cnf -batch -notext -startdate 20200101000000Z -enddate %s %s"
            .formatted(end, arguments));
  }

  /** Makes the peer use TLS from its next start, and reload its files after {@link #TTL}. */
  public void install(Peer peer) {
    replace(peer, Kind.VALID);
    peer.enableTls();
    peer.set("tls.cert", fileOf(peer).toString());
    peer.set("tls.key", folder.resolve("peer.key").toString());
    peer.set("tls.ca_cert", folder.resolve("trusted.crt").toString());
    peer.set("tls.cert_ttl", Long.toString(TTL.toSeconds()));
    // Each reload encrypts the key in memory, which by default would starve a busy peer.
    peer.addJavaOption("-Dkeystore.pkcs12.keyPbeIterationCount=1");
  }

  /** Replaces the peer's certificate for new connections. */
  public void replace(Peer peer, Kind kind) {
    Peer.replace(fileOf(peer), Uncheck.get(() -> Files.readString(folder.resolve(kind + ".crt"))));
  }

  private Path fileOf(Peer peer) {
    return folder.resolve("peer-" + peer.number() + ".crt");
  }

  private void run(String command) {
    Program.line(command).in(folder).succeed();
  }
}
