package io.sampo.grpc.transport;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.DataFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.ParsedHeadersFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.RstStreamFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.SettingsFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.WindowUpdateFrame;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The open streams of a connection, with their request bodies and receive windows.
 *
 * <p>Pekko never returns padding, or data that arrives after a reset, to the connection's window.
 * It is therefore told that each request ends with its headers, and DATA frames stay here. Every
 * received byte is released once: when it is read, when its stream closes, or on arrival if it has
 * no reader. Not thread-safe.
 */
final class StreamTable {
  /** The most request data that a connection buffers. */
  private static final int CONNECTION_WINDOW_BYTES = 10_000_000;

  private record OpenStream(int headerBytes, RequestBody body, ReceiveWindow window) {}

  private final Map<Integer, OpenStream> streams = new HashMap<>();
  private final ReceiveWindow window = new ReceiveWindow(CONNECTION_WINDOW_BYTES);
  private final Queue<FrameEvent> output = new ArrayDeque<>();
  private final FrameLimits frameLimits;
  private final HeaderLimits headerLimits;
  private final IntConsumer onChange;
  private int lastStreamId;

  /** {@code onChange} gets the id of each stream that has received data or has closed. */
  StreamTable(FrameLimits frameLimits, HeaderLimits headerLimits, IntConsumer onChange) {
    this.frameLimits = frameLimits;
    this.headerLimits = headerLimits;
    this.onChange = onChange;
  }

  /** Handles a frame of the client, and returns what Pekko should see of it, if anything. */
  @Nullable FrameEvent receive(FrameEvent frame) {
    return switch (frame) {
      case ParsedHeadersFrame headers when headers.streamId() > lastStreamId -> open(headers);
      case ParsedHeadersFrame trailers -> {
        append(trailers.streamId(), ByteString.emptyByteString(), 0, trailers.endStream());
        yield null;
      }
      case DataFrame data -> {
        append(data.streamId(), data.payload(), frameLimits.takeDataLength(), data.endStream());
        yield null;
      }
      case RstStreamFrame reset -> close(reset.streamId()) ? reset : null;
      case WindowUpdateFrame update ->
          update.streamId() == 0 || streams.containsKey(update.streamId()) ? update : null;
      case SettingsFrame settings -> HeaderLimits.capTable(settings);
      default -> frame;
    };
  }

  /** Queues a frame of Pekko for the client. */
  void send(FrameEvent frame) {
    output.add(frame);
    switch (frame) {
      case ParsedHeadersFrame headers when headers.endStream() -> finish(headers.streamId());
      case DataFrame data when data.endStream() -> finish(data.streamId());
      case RstStreamFrame reset -> close(reset.streamId());
      default -> {}
    }
  }

  /** Removes and returns the next frame for the client, if there is one. */
  @Nullable FrameEvent pollOutput() {
    grant(0, window);
    return output.poll();
  }

  int queuedFrames() {
    return output.size();
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  int lastStreamId() {
    return lastStreamId;
  }

  /** Returns a stream's request body, or null if the stream has closed. */
  @Nullable RequestBody findBody(int id) {
    var stream = streams.get(id);
    return stream == null ? null : stream.body();
  }

  /** Lets the client replace bytes that have left a stream's buffer. */
  void release(int id, int bytes) {
    window.release(bytes);
    var stream = streams.get(id);
    if (bytes > 0 && stream != null && !stream.body().isEnded()) {
      stream.window().release(bytes);
      grant(id, stream.window());
    }
  }

  void closeAll() {
    List.copyOf(streams.keySet()).forEach(this::close);
  }

  private @Nullable FrameEvent open(ParsedHeadersFrame headers) {
    int id = headers.streamId();
    lastStreamId = id;
    int bytes = HeaderLimits.measure(headers);
    if (bytes > HeaderLimits.MAX_BYTES) {
      reset(id, Http2Error.ENHANCE_YOUR_CALM);
      return null;
    }
    if (!headerLimits.tryReserve(bytes)) {
      reset(id, Http2Error.REFUSED_STREAM);
      return null;
    }
    var body = new RequestBody();
    body.append(ByteString.emptyByteString(), headers.endStream());
    streams.put(
        id, new OpenStream(bytes, body, new ReceiveWindow(Http2Transport.STREAM_WINDOW_BYTES)));
    return new ParsedHeadersFrame(
        id, /* endStream= */ true, headers.keyValuePairs(), headers.priorityInfo());
  }

  private void append(int id, ByteString data, int paddedBytes, boolean last) {
    window.receive(paddedBytes);
    var stream = streams.get(id);
    if (stream == null || stream.body().isEnded()) {
      window.release(paddedBytes);
      return;
    }
    stream.window().receive(paddedBytes);
    stream.body().append(data, last);
    release(id, paddedBytes - data.length());
    onChange.accept(id);
  }

  /** Closes a stream whose response has ended, and stops a client that is still sending. */
  private void finish(int id) {
    var body = findBody(id);
    if (body != null && !body.isEnded()) {
      reset(id, Http2Error.NO_ERROR);
    }
    close(id);
  }

  /** Returns whether the stream was open. */
  private boolean close(int id) {
    var stream = streams.remove(id);
    if (stream == null) {
      return false;
    }
    window.release(stream.body().cancel());
    headerLimits.release(stream.headerBytes());
    onChange.accept(id);
    return true;
  }

  private void reset(int id, Http2Error error) {
    output.add(new RstStreamFrame(id, error.code()));
  }

  private void grant(int id, ReceiveWindow source) {
    int increment = source.grant();
    if (increment > 0) {
      output.add(new WindowUpdateFrame(id, increment));
    }
  }
}
