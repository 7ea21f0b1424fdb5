package io.sampo.fault.operator;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A step in which peers are sick for longer than {@code grace_s}, and no operator acts. */
record Injection(PeerFault fault, Victim victim) implements RoundStep {
  /** The fewest peers of which a majority is healthy beside a sick one. */
  static final int PEERS = 3;

  Injection {
    if (victim == Victim.ALL ? !fault.canStrikeAll() : !fault.roles().contains(victim)) {
      throw new IllegalArgumentException("%s cannot strike %s".formatted(fault, victim));
    }
  }

  /** Parses {@code FAULT:VICTIM}. */
  static Injection parse(String name) {
    var parts = name.toUpperCase(Locale.ROOT).split(":", 2);
    return new Injection(PeerFault.valueOf(parts[0]), Victim.valueOf(parts[1]));
  }

  /** Returns every fault on one peer and on all. Three consecutive seeds cover every role. */
  static List<Injection> ofEveryFault(long seed) {
    var all = new ArrayList<Injection>();
    int turn = 0;
    for (var fault : PeerFault.values()) {
      var roles = fault.roles();
      all.add(new Injection(fault, roles.get(Math.floorMod(seed + turn++, roles.size()))));
      if (fault.canStrikeAll()) {
        all.add(new Injection(fault, Victim.ALL));
      }
    }
    return all;
  }

  @Override
  public Set<Equipment> needs() {
    var needs = EnumSet.of(Equipment.SHORT_GRACE);
    needs.addAll(fault.needs);
    return needs;
  }

  @Override
  public void run(Scene scene) {
    var sickness = new Sickness(scene, fault, victim.find(scene));
    var checks = new SicknessChecks(scene, sickness);
    checks.prepare();
    sickness.during(victim == Victim.ALL ? checks::whileAllAreSick : checks::whileOneIsSick);
  }

  @Override
  public String toString() {
    return fault + ":" + victim;
  }
}
