package io.sampo.cluster.backup.store;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends one request if its server stops reading the body.
 *
 * <p>Sockets have no write timeout, and closing a TLS socket waits for its blocked writer. So the
 * request runs on a virtual thread, whose socket an interrupt closes.
 */
final class UploadWatchdog {
  private final Duration timeout;
  private final AtomicBoolean progressed = new AtomicBoolean(true);

  /** A stall is noticed after one to two times {@code timeout}. */
  UploadWatchdog(Duration timeout) {
    this.timeout = timeout;
  }

  /** Returns a stream whose reads count as progress. */
  InputStream watch(InputStream body) {
    return new FilterInputStream(body) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        progressed.set(true);
        return in.read(bytes, offset, length);
      }
    };
  }

  /** Returns a stream whose writes count as progress. */
  OutputStream watch(OutputStream body) {
    return new FilterOutputStream(body) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        progressed.set(true);
        out.write(bytes, offset, length);
      }
    };
  }

  /** Waits for the request while it makes progress. An interrupt stays set on the thread. */
  <T> T run(Callable<T> request) throws IOException {
    var task = new FutureTask<>(request);
    var sender = Thread.ofVirtual().name("sampo-upload").start(task);
    try {
      while (!sender.join(timeout)) {
        if (!progressed.getAndSet(false)) {
          stop(sender);
          var stall = new SocketTimeoutException("Write timed out");
          if (task.state() == Future.State.FAILED) {
            stall.addSuppressed(task.exceptionNow());
          }
          throw stall;
        }
      }
      return task.get();
    } catch (ExecutionException e) {
      var cause = e.getCause() == null ? e : e.getCause();
      Throwables.throwIfUnchecked(cause);
      throw cause instanceof IOException failure ? failure : new IOException(cause);
    } catch (InterruptedException _) {
      stop(sender);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the upload was interrupted");
    }
  }

  /** Waits for the thread to end, because a retry may read the same stream. */
  private void stop(Thread sender) {
    sender.interrupt();
    Uninterruptibles.joinUninterruptibly(sender, timeout);
  }
}
