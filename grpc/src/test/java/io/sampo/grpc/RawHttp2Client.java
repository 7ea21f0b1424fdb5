package io.sampo.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes single HTTP/2 frames, for sequences that a gRPC client produces only by chance or never.
 */
final class RawHttp2Client implements AutoCloseable {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;
  static final int END_STREAM = 1;
  static final int ACK = 1;
  static final int END_HEADERS = 4;
  static final int PADDED = 8;

  record Frame(int type, int stream, ByteBuffer payload) {}

  private final Socket socket;
  private final DataInputStream in;
  private int lastStream = -1;
  private long windowBytes = 65_535;

  RawHttp2Client(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(20_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    write(SETTINGS, 0, 0, new byte[0]);
  }

  /** Encodes a short header as a literal that enters the HPACK table. */
  static byte[] field(String name, String value) {
    return ("@" + (char) name.length() + name + (char) value.length() + value).getBytes(US_ASCII);
  }

  /** Starts a call and returns its stream id. */
  int open(String path, byte[]... moreFields) throws IOException {
    var block = new ByteArrayOutputStream();
    block.writeBytes(field(":method", "POST"));
    block.writeBytes(field(":scheme", "http"));
    block.writeBytes(field(":authority", "localhost"));
    block.writeBytes(field(":path", path));
    block.writeBytes(field("content-type", "application/grpc"));
    Arrays.stream(moreFields).forEach(block::writeBytes);
    lastStream += 2;
    write(HEADERS, END_HEADERS, lastStream, block.toByteArray());
    return lastStream;
  }

  void cancel(int stream) throws IOException {
    write(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  /** Writes a frame. DATA first waits for room in the connection's window. */
  void write(int type, int flags, int stream, byte[] payload) throws IOException {
    if (type == DATA) {
      while (windowBytes < payload.length) {
        await(WINDOW_UPDATE, 0);
      }
      windowBytes -= payload.length;
    }
    var frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt((payload.length << 8) | type).put((byte) flags).putInt(stream).put(payload);
    socket.getOutputStream().write(frame.array());
  }

  /** Waits until the server has handled all earlier frames. */
  void ping() throws IOException {
    write(PING, 0, 0, new byte[8]);
    await(PING, 0);
  }

  /** Skips to the next frame of a type on a stream, and returns its payload. */
  ByteBuffer await(int type, int stream) throws IOException {
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(1);
      var frame =
          new Frame(
              lengthAndType & 0xFF,
              in.readInt(),
              ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8)));
      if (frame.type() == WINDOW_UPDATE && frame.stream() == 0) {
        windowBytes += frame.payload().getInt(0);
      }
      if (frame.type() == type && frame.stream() == stream) {
        return frame.payload();
      }
    }
  }

  /** Waits until the server has closed the connection, and returns the code of its GOAWAY. */
  int awaitClose() throws IOException {
    int code = await(GOAWAY, 0).getInt(Integer.BYTES);
    in.readAllBytes();
    return code;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
