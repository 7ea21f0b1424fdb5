package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A fault of one file, or of one on each of two peers. */
record Damage(Layout layout, Moment moment, FileKind kind, Fault fault, Fault.Place place)
    implements Combination {
  /** In a larger file, a whole page lies between opposite places, so no record has both. */
  private static final int THREE_PAGES_BYTES = 3 * 4096;

  enum Layout {
    /** A standalone node. */
    SINGLE,
    /** One of three peers. */
    ONE_PEER,
    /** Two of three peers. If a shard's files are damaged, it has no third replica. */
    TWO_PEERS
  }

  enum Moment {
    STOPPED,
    RUNNING
  }

  /** A place in a peer's file. */
  record Target(int peer, Path file, Fault.Place place) {
    /** Returns what an error about the file must contain. A backup has its descriptor's name. */
    String name() {
      var name = String.valueOf(file.getFileName());
      var folder = String.valueOf(file.resolveSibling("").getFileName());
      if (folder.startsWith("segment-")) {
        return folder + "/" + name;
      }
      return folder.equals("backups") ? name.replace(".json", "") : name;
    }
  }

  static List<Damage> all() {
    var all = new ArrayList<Damage>();
    for (var layout : Layout.values()) {
      for (var moment : Moment.values()) {
        for (var kind : FileKind.values()) {
          for (var fault : Fault.values()) {
            fault
                .places(kind.size)
                .forEach(place -> all.add(new Damage(layout, moment, kind, fault, place)));
          }
        }
      }
    }
    all.removeIf(damage -> !damage.kind.existsIn(damage.layout));
    return all;
  }

  @Override
  public String name() {
    return Combination.nameOf(layout, moment, kind, fault, place);
  }

  /**
   * Chooses the peers and files to damage.
   *
   * @param folder where to look, relative to a peer's working folder
   * @param peers the candidates, in order of preference
   */
  List<Target> targets(Site site, String folder, List<Integer> peers, long seed)
      throws IOException {
    int choice = random(seed).nextInt(Integer.MAX_VALUE);
    var targets = new ArrayList<Target>();
    for (int peer : peers) {
      var home = site.home(peer);
      var files =
          (targets.isEmpty() ? kind : secondKind(targets.getFirst().file))
              .find(home, home.resolve(folder));
      if (!files.isEmpty()) {
        targets.add(
            new Target(
                peer,
                files.get(choice % files.size()),
                targets.isEmpty() ? place : place.opposite()));
      }
      if (targets.size() == (layout == Layout.TWO_PEERS ? 2 : 1)) {
        return targets;
      }
    }
    throw new Violation("the store has no file of the kind " + kind);
  }

  /**
   * Returns what to damage on the second peer, so that each point stays intact on one of the two:
   * the same file if possible, or else the payloads of other points.
   */
  private FileKind secondKind(Path first) throws IOException {
    if ((kind.part != FileKind.Part.POINTS && kind.part != FileKind.Part.SHARD)
        || (fault.isLocal() && Folders.content(first).length > THREE_PAGES_BYTES)) {
      return kind;
    }
    return FileKind.isSealed(first) ? FileKind.GROWING_PAYLOADS : FileKind.SEALED_PAYLOADS;
  }
}
