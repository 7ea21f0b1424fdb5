package io.sampo.fault.operator;

import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;

/** The points that a successful read of each target must return. Not thread-safe. */
final class PointLedger {
  private final Map<Target, BitSet> acknowledged = new EnumMap<>(Target.class);

  /** The points with lower ids were on every in-sync replica before the partition began. */
  private int settledBelow;

  private boolean partitioned;
  private int nextId;

  /** Returns the first of so many unused ids. */
  int newIds(int count) {
    nextId += count;
    return nextId - count;
  }

  void acknowledge(Target target, int fromId, int toId) {
    of(target).set(fromId, toId);
  }

  /** Exempts the points written since {@link #settle}, which a cut-off replica may lack. */
  void beginPartition() {
    partitioned = true;
  }

  /** Records that all replicas are in sync, and ends a partition. */
  void settle() {
    settledBelow = nextId;
    partitioned = false;
  }

  BitSet acknowledged(Target target) {
    return (BitSet) of(target).clone();
  }

  BitSet required(Target target) {
    return partitioned ? settled(target) : acknowledged(target);
  }

  /** Returns the points that even a cut-off replica has. */
  BitSet settled(Target target) {
    return of(target).get(0, settledBelow);
  }

  /** Replaces a target's points, after a command that is documented to do that. */
  void replace(Target target, BitSet ids) {
    acknowledged.put(target, (BitSet) ids.clone());
  }

  /** Exempts all other points, after the volumes that had them were rolled back. */
  void retain(BitSet ids) {
    acknowledged.values().forEach(own -> own.and(ids));
  }

  private BitSet of(Target target) {
    return acknowledged.computeIfAbsent(target, _ -> new BitSet());
  }
}
