package io.sampo.cluster.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The addresses at which one member may listen: hints, newest first, and then its registered
 * address. Connections use one of them until it fails. Does no IO, and is not thread-safe.
 */
final class AddressRotation {
  private static final int MAX_HINTS = 4;

  private final Supplier<Optional<PeerAddress>> registered;
  private final List<PeerAddress> hints = new ArrayList<>();
  private int failures;

  AddressRotation(Supplier<Optional<PeerAddress>> registered) {
    this.registered = registered;
  }

  /** Returns the address for the next connection, if any is known. */
  Optional<PeerAddress> current() {
    var all = Stream.concat(hints.stream(), registered.get().stream()).distinct().toList();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(Math.floorMod(failures, all.size())));
  }

  /** Makes an address the current one, and returns false if it already was. */
  boolean prefer(PeerAddress address) {
    if (isCurrent(address)) {
      return false;
    }
    hints.remove(address);
    hints.addFirst(address);
    if (hints.size() > MAX_HINTS) {
      hints.removeLast();
    }
    failures = 0;
    return true;
  }

  /** Replaces all hints with an address at which the member has been verified. */
  void settle(PeerAddress address) {
    hints.clear();
    hints.add(address);
    failures = 0;
  }

  /** Moves on to the next address, unless a concurrent failure has already done so. */
  void skip(PeerAddress failed) {
    if (isCurrent(failed)) {
      failures++;
    }
  }

  private boolean isCurrent(PeerAddress address) {
    return current().filter(address::equals).isPresent();
  }
}
