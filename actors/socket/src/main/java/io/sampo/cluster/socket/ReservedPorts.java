package io.sampo.cluster.socket;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The ports that this process has opened before their servers exist. Clients can connect, and wait
 * in the operating system's queue until a {@link ClientListener} binds the same address.
 */
public final class ReservedPorts {
  private static final int BACKLOG = 4096;
  private static final Map<InetSocketAddress, ServerSocketChannel> OPEN = new ConcurrentHashMap<>();

  private ReservedPorts() {}

  /** Opens a port. The caller closes it, unless it is served and its listener does. */
  public static Closeable reserve(InetSocketAddress address) throws IOException {
    var server = ServerSocketChannel.open();
    try {
      server.socket().bind(address, BACKLOG);
      OPEN.put(address, server);
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /** Returns the socket that was reserved at this address, or a new one that is not bound. */
  static ServerSocketChannel take(InetSocketAddress address) throws IOException {
    var reserved = OPEN.remove(address);
    return reserved != null && reserved.isOpen() ? reserved : ServerSocketChannel.open();
  }
}
