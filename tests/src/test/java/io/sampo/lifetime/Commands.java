package io.sampo.lifetime;

import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;

/** Runs {@code sampo} commands against the first peer, in its folder. */
final class Commands {
  private Commands() {}

  /** Runs a command, and again if it fails during an outage. */
  static void run(Life life, String... arguments) {
    while (true) {
      life.recover();
      int epoch = life.outages.awaitCalm().epoch();
      var peer = life.servers.peer(0);
      var result =
          peer.cli(List.of(arguments)).in(peer.process().folder()).within(Waits.LIMIT).run();
      life.client.note("sampo " + String.join(" ", arguments) + " -> " + result.code());
      if (result.code() == 0) {
        return;
      }
      if (!life.outages.happenedSince(epoch)) {
        throw new Violation("sampo " + arguments[0] + " failed", result.output());
      }
    }
  }
}
