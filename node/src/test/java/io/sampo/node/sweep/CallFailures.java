package io.sampo.node.sweep;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Makes one kind of call fail in a peer's storage and backup store, until it is closed. At first,
 * each place in the code fails at most once, so that repeated attempts get ever further.
 * Thread-safe.
 */
final class CallFailures implements AutoCloseable {
  /** The frames that identify a place, counted from the first one outside {@code storage.io}. */
  private static final int PLACE_FRAMES = 3;

  /** The most calls that fail with one, so that the handling of its error fails too. */
  private static final int MAX_FOLLOWERS = 2;

  private final Random random;
  private final List<Runnable> ends;
  private final Set<List<String>> failedPlaces = new HashSet<>();
  private int followers;
  private boolean failsAll;
  private int count;

  CallFailures(Path home, FileCall call, Random random) {
    this.random = random;
    ends =
        List.of(
            FailingDisk.failCalls(home.resolve("storage"), call, this::fails),
            FailingDisk.failCalls(home.resolve("snapshots"), call, this::fails));
  }

  /** Makes every call fail from now on. */
  synchronized void failAll() {
    failsAll = true;
  }

  /** Returns how many calls have failed. */
  synchronized int count() {
    return count;
  }

  private synchronized boolean fails() {
    if (followers > 0) {
      followers--;
    } else if (!failsAll) {
      if ((count > 0 && random.nextBoolean()) || !failedPlaces.add(place())) {
        return false;
      }
      followers = random.nextInt(MAX_FOLLOWERS + 1);
    }
    count++;
    return true;
  }

  private static List<String> place() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .filter(name -> name.matches("io\\.sampo\\.(?!node\\.sweep|storage\\.io).*"))
                .limit(PLACE_FRAMES)
                .toList());
  }

  @Override
  public void close() {
    ends.forEach(Runnable::run);
  }
}
