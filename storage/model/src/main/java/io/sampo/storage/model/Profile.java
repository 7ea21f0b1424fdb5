package io.sampo.storage.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Where the time of one request went, as a tree of steps. It holds no vectors, payloads, filter
 * values or keys.
 *
 * @param truncated true if steps were left out to bound its size
 */
public record Profile(Step root, List<Advice> advice, boolean truncated) {
  public Profile {
    advice = List.copyOf(advice);
  }

  /**
   * One part of the work. Its duration includes its steps, which may overlap.
   *
   * @param peer the peer on which it ran
   * @param startNanos the time since the start of the root
   * @param details each value is a {@code Long}, a {@code String} or a {@code Boolean}
   */
  public record Step(
      String name,
      PeerId peer,
      long startNanos,
      long durationNanos,
      Map<ProfileDetail, Object> details,
      List<Step> steps) {
    public Step {
      details = details.isEmpty() ? Map.of() : Collections.unmodifiableMap(new EnumMap<>(details));
      steps = List.copyOf(steps);
    }

    /** Returns a numeric detail, or 0 if the step lacks it. */
    public long number(ProfileDetail detail) {
      return details.get(detail) instanceof Long number ? number : 0;
    }

    /** Returns this step and all below it, level by level. */
    public List<Step> all() {
      var all = new ArrayList<>(List.of(this));
      for (int i = 0; i < all.size(); i++) {
        all.addAll(all.get(i).steps);
      }
      return all;
    }

    /** Returns this subtree as if it had started {@code nanos} later. */
    public Step shift(long nanos) {
      var shifted = steps.stream().map(step -> step.shift(nanos)).toList();
      return new Step(name, peer, startNanos + nanos, durationNanos, details, shifted);
    }

    private Step retain(Set<Step> retained) {
      var left = steps.stream().filter(retained::contains).map(it -> it.retain(retained)).toList();
      return new Step(name, peer, startNanos, durationNanos, details, left);
    }
  }

  /** A likely cause of slowness, and its remedy. {@code code} is stable, for programs. */
  public record Advice(String code, String message) {}

  /** Returns a profile of at most {@code maxSteps} steps. The deepest are dropped first. */
  public Profile truncate(int maxSteps) {
    var all = root.all();
    if (all.size() <= maxSteps) {
      return this;
    }
    Set<Step> retained = Collections.newSetFromMap(new IdentityHashMap<>());
    retained.addAll(all.subList(0, maxSteps));
    return new Profile(root.retain(retained), advice, true);
  }
}
