package io.sampo.storage.io;

/** Keeps files mapped until it is closed, which must happen exactly once, on any thread. */
@FunctionalInterface
public interface Hold extends AutoCloseable {
  Hold NONE = () -> {};

  @Override
  void close();
}
