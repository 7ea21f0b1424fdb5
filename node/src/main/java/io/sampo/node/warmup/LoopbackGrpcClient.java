package io.sampo.node.warmup;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A minimal gRPC client for the JIT warm-up. It makes unary calls to this process and discards the
 * responses. A full HTTP/2 client is not used, because compiling it would take as much JIT time as
 * compiling the server.
 */
public final class LoopbackGrpcClient implements Closeable {
  private static final int TIMEOUT_MILLIS = 30_000;

  // Frame types, flags and limits of RFC 9113.
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int MAX_FRAME_BYTES = 16_384;
  private static final int RECEIVE_WINDOW_BYTES = 1 << 30;

  // Header representations of RFC 7541.
  private static final int INDEXED = 0x80;
  private static final int LITERAL_TO_INDEX = 0x40;
  private static final int STATIC_TABLE_SIZE = 61;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final String apiKey;

  /**
   * A copy of the server's HPACK dynamic table, newest entry first. Eviction is not implemented,
   * because this client sends too few headers to fill the table.
   */
  private final List<Map.Entry<String, String>> headerTable = new ArrayList<>();

  private int stream = -1;

  public LoopbackGrpcClient(int port, String apiKey) throws IOException {
    this.apiKey = apiKey;
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    startFrame(0, SETTINGS, 0, 0);
    growWindow(0, RECEIVE_WINDOW_BYTES);
  }

  /**
   * Makes one call per message, all concurrently. Throws if none of the calls returns a response
   * message.
   */
  public void call(String path, byte[]... messages) throws IOException {
    for (var message : messages) {
      send(path, message);
    }
    out.flush();
    int received = 0;
    for (int ended = 0; ended < messages.length; ended++) {
      received += discardResponse();
    }
    if (received == 0) {
      throw new IOException(path + " failed");
    }
    growWindow(0, received);
  }

  private void send(String path, byte[] message) throws IOException {
    stream += 2;
    sendHeaders(path);
    growWindow(stream, RECEIVE_WINDOW_BYTES);
    var body =
        ByteBuffer.allocate(1 + Integer.BYTES + message.length)
            .put((byte) 0)
            .putInt(message.length)
            .put(message)
            .array();
    for (int from = 0; from < body.length; from += MAX_FRAME_BYTES) {
      int length = Math.min(MAX_FRAME_BYTES, body.length - from);
      startFrame(length, DATA, from + length == body.length ? END_STREAM : 0, stream);
      out.write(body, from, length);
    }
  }

  private void sendHeaders(String path) throws IOException {
    var block = new ByteArrayOutputStream();
    for (var header :
        List.of(
            Map.entry(":method", "POST"),
            Map.entry(":scheme", "http"),
            Map.entry(":path", path),
            Map.entry(":authority", "localhost"),
            Map.entry("content-type", "application/grpc"),
            Map.entry("te", "trailers"),
            Map.entry("grpc-accept-encoding", "identity, deflate, gzip"),
            Map.entry("grpc-timeout", TIMEOUT_MILLIS + "m"),
            Map.entry("user-agent", "sampo-warmup/1 (loopback)"),
            Map.entry("api-key", apiKey))) {
      int index = headerTable.indexOf(header);
      if (index >= 0) {
        block.write(INDEXED | (STATIC_TABLE_SIZE + 1 + index));
      } else {
        headerTable.addFirst(header);
        block.write(LITERAL_TO_INDEX);
        for (var text : List.of(header.getKey(), header.getValue())) {
          block.write(text.length());
          block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
        }
      }
    }
    startFrame(block.size(), HEADERS, END_HEADERS, stream);
    block.writeTo(out);
  }

  /**
   * Reads HTTP/2 frames until one call ends, and returns the total size of the DATA frames read.
   */
  private int discardResponse() throws IOException {
    int received = 0;
    while (true) {
      int lengthAndType = in.readInt();
      int length = lengthAndType >>> Byte.SIZE;
      int type = lengthAndType & 0xFF;
      int flags = in.readUnsignedByte();
      in.skipNBytes(Integer.BYTES + (long) length);
      if (type == RST_STREAM || type == GOAWAY) {
        throw new IOException("the server cancelled the call");
      } else if (type == SETTINGS && (flags & ACK) == 0) {
        startFrame(0, SETTINGS, ACK, 0);
      } else if (type == DATA) {
        received += length;
      } else if (type == HEADERS && (flags & END_STREAM) != 0) {
        return received;
      }
    }
  }

  private void growWindow(int streamId, int bytes) throws IOException {
    startFrame(Integer.BYTES, WINDOW_UPDATE, 0, streamId);
    out.writeInt(bytes);
  }

  private void startFrame(int length, int type, int flags, int streamId) throws IOException {
    out.writeInt((length << Byte.SIZE) | type);
    out.writeByte(flags);
    out.writeInt(streamId);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
