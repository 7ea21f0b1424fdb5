package io.sampo.storage.journal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards to several listeners. A listener added later receives only later events. */
final class JournalListeners implements JournalListener {
  private final List<JournalListener> all = new CopyOnWriteArrayList<>();

  void add(JournalListener listener) {
    all.add(listener);
  }

  @Override
  public void forced(long nanos) {
    all.forEach(listener -> listener.forced(nanos));
  }

  @Override
  public void committed(int writes, int events, long bytes) {
    all.forEach(listener -> listener.committed(writes, events, bytes));
  }

  @Override
  public void historyRetained(long bytes) {
    all.forEach(listener -> listener.historyRetained(bytes));
  }
}
