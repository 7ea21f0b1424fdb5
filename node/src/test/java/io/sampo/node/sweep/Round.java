package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Combinations that share one site, because a start costs more than their checks. */
interface Round {
  /** What the rounds of a process share. */
  interface Context {
    long seed();

    Template.Pool templates();

    /** Reports a failure that one of these combinations has caused. */
    void fail(List<? extends Combination> suspects, String circumstances, Exception failure);
  }

  List<? extends Combination> combinations();

  /**
   * Returns how many rounds it counts as among those that run at once. Closing a mapping pauses
   * every thread of the JVM, so many busy nodes slow each other down.
   */
  default int lanes() {
    return 1;
  }

  /** Runs in a folder that does not exist yet. An exception fails all combinations. */
  void run(Path folder, Context context) throws IOException;

  /** Packs combinations into rounds. */
  static List<Round> plan(List<Combination> selected) {
    var cuts = new TreeMap<PowerCut.Layout, List<PowerCut>>();
    var damages = new ArrayList<Damage>();
    var rounds = new ArrayList<Round>();
    for (var combination : selected) {
      switch (combination) {
        case PowerCut cut -> cuts.computeIfAbsent(cut.layout(), _ -> new ArrayList<>()).add(cut);
        case RepairCut cut -> rounds.add(cut);
        case Outage outage -> rounds.add(outage);
        case Damage damage -> damages.add(damage);
      }
    }
    cuts.forEach((layout, same) -> rounds.add(new PowerCutRound(layout, same)));
    rounds.addAll(DamageRound.pack(damages));
    return rounds;
  }
}
