package io.sampo.cluster.control.metadata;

/**
 * Identifies one bootstrap of the Pekko cluster that hosts the coordinator. Peers leave older
 * generations.
 *
 * @param number incremented by each bootstrap; 0 before the first
 * @param seed the id of the member that bootstrapped it by joining itself
 */
public record ControlClusterGeneration(long number, long seed) {
  public static final ControlClusterGeneration NONE = new ControlClusterGeneration(0, 0);
}
