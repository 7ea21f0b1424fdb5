package io.sampo.cluster.control.metadata;

/**
 * Identifies the current Pekko control cluster. A peer in a different one leaves it.
 *
 * @param number the generation; 0 before the first
 * @param seed the id of the member that bootstrapped it by joining itself
 */
public record ControlClusterGeneration(long number, long seed) {
  public static final ControlClusterGeneration NONE = new ControlClusterGeneration(0, 0);
}
