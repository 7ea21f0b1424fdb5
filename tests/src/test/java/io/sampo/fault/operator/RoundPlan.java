package io.sampo.fault.operator;

import io.sampo.harness.Dice;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The parameters of an operator round.
 *
 * @param peers how many it starts with
 * @param replicas the factor of the replicated collection
 * @param nameFormat makes a host name of a number
 * @param fixesIds whether the peers have {@code cluster.peer_id}
 */
public record RoundPlan(
    long seed,
    int peers,
    int replicas,
    String nameFormat,
    boolean fixesIds,
    List<RoundStep> steps) {
  static final int MAX_PEERS = 6;

  /** Small clusters are drawn more often: they are cheaper, and have the closest majorities. */
  private static final List<Integer> SIZES = List.of(1, 2, 2, 3, 3, 3, 3, 4, 4, 5, MAX_PEERS);

  /** The names that Kubernetes, a cloud and Docker Compose give out. */
  private static final List<String> NAME_FORMATS =
      List.of("sampo-%d.sampo-headless.test", "vm%d.test", "sampo_node_%d");

  private static final int STEPS = 6;

  public RoundPlan {
    steps = List.copyOf(steps);
    if (peers < 1 || peers > MAX_PEERS) {
      throw new IllegalArgumentException("an operator round has 1 to " + MAX_PEERS + " peers");
    }
    if (steps.stream().map(step -> step instanceof Step).distinct().count() > 1) {
      throw new IllegalArgumentException("a round has an operator's steps or faults, not both");
    }
  }

  public static RoundPlan drawn(long seed) {
    var dice = new Dice(seed);
    int peers = dice.pick(SIZES);
    var possible = Arrays.stream(Step.values()).filter(step -> step.minPeers() <= peers).toList();
    return new RoundPlan(
        seed,
        peers,
        dice.oneIn(4) ? 3 : 2,
        dice.pick(NAME_FORMATS),
        dice.oneIn(2),
        List.copyOf(dice.shuffled(possible).stream().limit(STEPS).toList()));
  }

  /** Returns a round with every {@link PeerFault}, in a random order. */
  public static RoundPlan ofSickPeers(long seed) {
    return ofThreePeers(seed, List.copyOf(new Dice(seed).shuffled(Injection.ofEveryFault(seed))));
  }

  /** Returns a round without faults, on slow disks. */
  public static RoundPlan calm(long seed, Duration length) {
    return ofThreePeers(seed, List.of(new Calm(length)));
  }

  /** Each shard has two replicas, so that a third peer is left on which to rebuild one. */
  static RoundPlan ofThreePeers(long seed, List<RoundStep> steps) {
    return new RoundPlan(seed, Injection.PEERS, 2, NAME_FORMATS.getFirst(), true, steps);
  }

  boolean needs(Equipment equipment) {
    return steps.stream().anyMatch(step -> step.needs().contains(equipment));
  }

  /** Leaves out the steps that need something. */
  public RoundPlan without(Equipment equipment) {
    return withSteps(steps.stream().filter(step -> !step.needs().contains(equipment)).toList());
  }

  public RoundPlan withPeers(int count) {
    return new RoundPlan(seed, count, replicas, nameFormat, fixesIds, steps);
  }

  public RoundPlan withSteps(List<RoundStep> others) {
    return new RoundPlan(seed, peers, replicas, nameFormat, fixesIds, others);
  }

  @Override
  public String toString() {
    return "seed %d: %d peers like %s with %s ids, %d replicas, steps %s"
        .formatted(
            seed, peers, nameFormat.formatted(0), fixesIds ? "fixed" : "random", replicas, steps);
  }
}
