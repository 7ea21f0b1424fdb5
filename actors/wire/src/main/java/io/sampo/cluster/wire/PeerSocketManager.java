package io.sampo.cluster.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.sampo.runtime.Futures;
import io.sampo.runtime.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import javax.net.ssl.SSLEngine;

/** This peer's listening socket, its connections and their Netty event loops. */
final class PeerSocketManager implements AutoCloseable {
  /** Number of Netty event loops; two, so that small messages need not wait for bulk traffic. */
  private static final int THREADS = 2;

  /**
   * The read idle time after which a keep-alive request is sent. Three of these end an attempt to
   * connect, which must take less time than a {@link ConnectFailure} stays recent.
   */
  static final Duration SILENCE = Duration.ofSeconds(3);

  /**
   * Netty's low and high write buffer watermarks, which limit the bytes buffered while the socket
   * is full.
   */
  private static final WriteBufferWaterMark WRITABLE = new WriteBufferWaterMark(256 << 10, 1 << 20);

  private static final int MIN_READ_BYTES = 1 << 10;
  private static final int FIRST_READ_BYTES = 16 << 10;

  /**
   * The maximum size of a socket read buffer. The value is a compromise. With a heap of 512 MiB or
   * less, Netty pools only buffers up to 16.5 KiB, and allocates a larger buffer for each read.
   * That takes 1.5 µs at this size and 9 µs at 512 KiB. A 16 KiB buffer would be pooled, but large
   * messages would need more reads.
   */
  private static final int MAX_READ_BYTES = 64 << 10;

  private static final long CLOSE_TIMEOUT_MILLIS = 2_000;

  private final NetworkSettings settings;
  private final LongFunction<Optional<ByteBuffer>> places;
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(
          THREADS, new DefaultThreadFactory("sampo-wire", true), NioIoHandler.newFactory());
  private final ChannelGroup open =
      new DefaultChannelGroup("sampo-wire", GlobalEventExecutor.INSTANCE);
  private final Channel server;

  /**
   * Binds the listening socket. Connections wait until {@link #startAccepting}.
   *
   * @param taken creates the handler of an incoming connection
   * @param places returns the caller's buffer for a response by correlation id, if it has one
   * @throws PeerBindException if the port cannot be bound
   */
  PeerSocketManager(
      NetworkSettings settings,
      Function<Channel, ConnectionHandler> taken,
      LongFunction<Optional<ByteBuffer>> places) {
    this.places = places;
    this.settings = settings;
    var listening =
        new ServerBootstrap()
            .group(threads)
            .channelFactory(CallerThreadWriteSocketChannel.Server::new)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITABLE)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, readBuffers())
            .childHandler(
                pipeline(channel -> settings.security().map(tls -> accepting(tls, channel)), taken))
            .bind(ListenAddress.of(settings.bindHost(), settings.bindPort()))
            .awaitUninterruptibly();
    if (!listening.isSuccess()) {
      threads.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
      throw new PeerBindException(
          "cannot listen on %s:%d".formatted(settings.bindHost(), settings.bindPort()),
          listening.cause());
    }
    server = listening.channel();
  }

  void startAccepting() {
    server.config().setAutoRead(true);
  }

  int port() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  /**
   * Opens a connection. Blocks during the DNS lookup; the callbacks then run on the event loop.
   *
   * @param begun creates the connection's handler
   * @param ended receives the reason when the connection closes or cannot be opened
   */
  void connect(
      PeerAddress to, Function<Channel, ConnectionHandler> begun, Consumer<ConnectError> ended) {
    var address = new InetSocketAddress(to.host(), to.port());
    if (address.isUnresolved()) {
      ended.accept(ConnectError.unresolved(to));
      return;
    }
    ChannelFuture connecting =
        new Bootstrap()
            .group(threads)
            .channelFactory(CallerThreadWriteSocketChannel::new)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                Math.toIntExact(settings.connectTimeout().toMillis()))
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITABLE)
            .option(ChannelOption.RECVBUF_ALLOCATOR, readBuffers())
            .handler(
                pipeline(
                    _ -> settings.security().map(tls -> tls.connecting(to.host(), to.port())),
                    begun))
            .connect(address);
    connecting.addListener((ChannelFuture done) -> {
      if (done.isSuccess()) {
        whenClosed(done.channel(), () -> ended.accept(ConnectError.closed(to)));
      } else {
        ended.accept(ConnectError.ofSocket(to, done.cause()));
      }
    });
  }

  /** Netty closes a channel before it passes on a TLS alert, which the action must see. */
  private void whenClosed(Channel channel, Runnable action) {
    Executor executor = settings.security().isPresent() ? channel.eventLoop() : Runnable::run;
    channel.closeFuture().addListener(_ -> executor.execute(action));
  }

  /**
   * Opens and closes a TCP connection, and returns its error. The other host's kernel accepts it
   * even if the process is paused or short of CPU. Blocks.
   */
  Optional<ConnectError> tryPort(PeerAddress to) {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(to.host(), to.port()),
          Math.toIntExact(settings.connectTimeout().toMillis()));
      return Optional.empty();
    } catch (UnknownHostException _) {
      return Optional.of(ConnectError.unresolved(to));
    } catch (IOException e) {
      return Optional.of(ConnectError.ofSocket(to, e));
    }
  }

  /** Completes, on an event loop, once every event loop has polled its sockets again. */
  CompletionStage<Void> awaitReads() {
    var polled = new ArrayList<CompletableFuture<?>>();
    for (var loop : threads) {
      var done = new CompletableFuture<Void>();
      polled.add(done);
      // A task that is scheduled from another task runs only after the loop's next round of IO.
      try {
        loop.execute(() -> loop.schedule(() -> done.complete(null), 0, TimeUnit.NANOSECONDS));
      } catch (RejectedExecutionException _) {
        done.complete(null); // the loop has shut down
      }
    }
    return Futures.all(polled);
  }

  /** Returns an allocator that sizes each read buffer by the previous reads. */
  private static RecvByteBufAllocator readBuffers() {
    return new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, FIRST_READ_BYTES, MAX_READ_BYTES);
  }

  private static SSLEngine accepting(PeerTlsEngineFactory security, Channel channel) {
    var from = (InetSocketAddress) channel.remoteAddress();
    return security.accepting(from.getAddress().getHostAddress(), from.getPort());
  }

  private ChannelInitializer<SocketChannel> pipeline(
      Function<SocketChannel, Optional<SSLEngine>> engine,
      Function<Channel, ConnectionHandler> conversation) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(SocketChannel channel) {
        open.add(channel);
        engine.apply(channel).map(SslHandler::new).ifPresent(channel.pipeline()::addLast);
        var handler = conversation.apply(channel);
        channel
            .pipeline()
            .addLast(
                new IdleStateHandler(SILENCE.toSeconds(), 0, 0, TimeUnit.SECONDS),
                new FrameDecoder(handler::maxFrameBytes, places),
                handler);
      }
    };
  }

  /** Closes all connections and waits for that. */
  @Override
  public void close() {
    server.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
    open.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
    threads
        .shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
  }
}
