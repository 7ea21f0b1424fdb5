package io.sampo.cluster.wire;

import io.sampo.runtime.CertificateTerm;
import java.util.List;
import javax.net.ssl.SSLEngine;

/** Creates the TLS engines for peer connections, which admit only trusted peers. Thread-safe. */
public interface PeerTlsEngineFactory {
  /** Returns an engine for an incoming connection. */
  SSLEngine accepting(String host, int port);

  /** Returns an engine for an outgoing connection. */
  SSLEngine connecting(String host, int port);

  /** Returns when the certificates of new connections expire. May read their files. */
  List<CertificateTerm> certificates();
}
