package io.sampo.junit;

import java.net.URI;

/**
 * One server process of a {@link Sampo}. It keeps its ports and data across restarts. A test may
 * leave it killed or paused, because the next reset brings it back.
 */
public final class SampoPeer {
  private final PeerGroup group;
  private final PeerProcess process;

  SampoPeer(PeerGroup group, PeerProcess process) {
    this.group = group;
    this.process = process;
  }

  /** Returns the address on which the peer listens, {@code 127.0.0.1}. */
  public String host() {
    return PeerProcess.HOST;
  }

  /** Returns the port of the gRPC API, which has no TLS. */
  public int grpcPort() {
    return process.grpcPort();
  }

  /** Returns the base URI of the REST API, such as {@code http://127.0.0.1:12345}. */
  public URI restUri() {
    return process.url();
  }

  /** Returns true if the peer is neither down nor paused. */
  public boolean isRunning() {
    return process.isRunning();
  }

  /** Returns what the peer has logged, across all restarts. */
  public String log() {
    return process.output();
  }

  /** Kills the peer, as a crash would, unless it is down. Connections are then refused. */
  public void kill() {
    process.close();
  }

  /** Freezes the peer. Its connections stay open, but nothing responds. */
  public void pause() {
    process.pause();
  }

  /** Lets a paused peer go on, and waits as {@link #restart} does. */
  public void resume() {
    process.resume();
    group.awaitReturn(process);
  }

  /**
   * Starts the peer again, after killing it if necessary. If most peers are then running, this
   * waits until they are ready. Otherwise it waits only until the process responds.
   */
  public void restart() {
    process.close();
    process.launch();
    group.awaitReturn(process);
  }
}
