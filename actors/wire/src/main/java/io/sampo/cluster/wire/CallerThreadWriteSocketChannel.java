package io.sampo.cluster.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Netty channel that any thread can write to directly. Waking the event loop for a short message
 * takes longer than sending it.
 */
final class CallerThreadWriteSocketChannel extends NioSocketChannel
    implements ConnectionSendQueue.Socket {
  private static final Logger LOG = LoggerFactory.getLogger(CallerThreadWriteSocketChannel.class);

  CallerThreadWriteSocketChannel() {}

  private CallerThreadWriteSocketChannel(Channel server, SocketChannel socket) {
    super(server, socket);
  }

  /** Returns the channel if it allows direct socket access, or {@code null} if it uses TLS. */
  static @Nullable CallerThreadWriteSocketChannel unencrypted(Channel channel) {
    return channel instanceof CallerThreadWriteSocketChannel plain
            && channel.pipeline().get(SslHandler.class) == null
        ? plain
        : null;
  }

  /**
   * Reads available bytes directly from the socket. Call it only on the event loop, after all bytes
   * that Netty has already read are consumed.
   */
  void readNow(ByteBuffer into) throws IOException {
    javaChannel().read(into);
  }

  /** Writes to the socket directly. Call it only while Netty has no pending writes. */
  @Override
  public boolean writeNow(ByteBuffer[] bytes) throws IOException {
    javaChannel().write(bytes);
    return Arrays.stream(bytes).noneMatch(ByteBuffer::hasRemaining);
  }

  /**
   * A server channel that accepts {@code CallerThreadWriteSocketChannel}s and survives a failed
   * accept.
   */
  static class Server extends NioServerSocketChannel {
    /** Returns the next pending connection, or {@code null}. */
    @Nullable SocketChannel accept() throws IOException {
      return javaChannel().accept();
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
      var socket = accept();
      if (socket == null) {
        return 0;
      }
      try {
        accepted.add(new CallerThreadWriteSocketChannel(this, socket));
        return 1;
      } catch (ChannelException e) { // rethrowing would close the server channel
        LOG.warn("Cannot accept a peer connection: {}", e.getMessage());
        socket.close();
        return 0;
      }
    }
  }
}
