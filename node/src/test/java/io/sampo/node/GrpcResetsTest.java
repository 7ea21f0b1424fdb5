package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the HTTP/2 Rapid Reset limit (CVE-2023-44487) with a raw client that cancels each call
 * right after starting it.
 */
@Timeout(60)
class GrpcResetsTest {
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int END_OF_STREAM_AND_HEADERS = 5;
  private static final int ACKNOWLEDGED = 1;

  /** {@code POST / http} for the authority {@code x}, from HPACK's table. */
  private static final byte[] CALL = {(byte) 0x83, (byte) 0x84, (byte) 0x86, 1, 1, 'x'};

  private static final byte[] CANCEL = {0, 0, 0, 8};

  /**
   * A number of resets that must be tolerated, since clients cancel calls routinely, for example on
   * a deadline.
   */
  private static final int SOME = 500;

  /** A number of resets far above the rate limit, and more than the socket buffers hold. */
  private static final int MANY = 2_000_000;

  @TempDir Path folder = Path.of(".");

  @Test
  void aFewResetsAreToleratedAndAFloodClosesOnlyItsConnection() throws Exception {
    try (var node = StartedNode.start(folder, Map.of());
        var good = connect(node.grpcPort());
        var bad = connect(node.grpcPort())) {
      for (int call = 0; call < SOME; call++) {
        good.getOutputStream().write(callTakenBack(call));
      }
      awaitPing(good);

      var ended = CompletableFuture.runAsync(() -> readToTheEnd(bad));
      assertThat(sendUntilTheEnd(bad, ended)).isLessThan(MANY);
      ended.join();
      awaitPing(good);
    }
  }

  private static int sendUntilTheEnd(Socket socket, CompletableFuture<Void> ended) {
    int call = 0;
    try {
      while (call < MANY && !ended.isDone()) {
        socket.getOutputStream().write(callTakenBack(call));
        call++;
      }
    } catch (IOException e) {
      assertThat(e).as("the server has closed the connection").isNotNull();
    }
    return call;
  }

  private static void readToTheEnd(Socket socket) {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      assertThat(e).as("an end too").isNotNull();
    }
  }

  private static Socket connect(int port) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    var out = socket.getOutputStream();
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    out.write(frame(SETTINGS, 0, 0, new byte[0]));
    return socket;
  }

  private static byte[] callTakenBack(int call) throws IOException {
    int stream = 2 * call + 1;
    var both = new ByteArrayOutputStream();
    both.write(frame(HEADERS, END_OF_STREAM_AND_HEADERS, stream, CALL));
    both.write(frame(RST_STREAM, 0, stream, CANCEL));
    return both.toByteArray();
  }

  private static byte[] frame(int type, int flags, int stream, byte[] content) {
    return ByteBuffer.allocate(9 + content.length)
        .putShort((short) 0)
        .put((byte) content.length)
        .put((byte) type)
        .put((byte) flags)
        .putInt(stream)
        .put(content)
        .array();
  }

  /**
   * Waits for a PING round trip, which shows that the connection is open and all earlier frames
   * were read.
   */
  private static void awaitPing(Socket socket) throws IOException {
    socket.getOutputStream().write(frame(PING, 0, 0, new byte[8]));
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      in.readInt();
      in.skipNBytes(length);
      if (type == PING && flags == ACKNOWLEDGED) {
        return;
      }
    }
  }
}
