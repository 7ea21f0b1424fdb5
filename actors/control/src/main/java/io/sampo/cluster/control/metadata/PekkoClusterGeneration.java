package io.sampo.cluster.control.metadata;

/**
 * Identifies one generation of the Pekko cluster that hosts the coordinator. A new generation
 * starts each time that cluster is formed from scratch, and peers then leave the previous one.
 *
 * @param number incremented by each bootstrap; 0 before the first
 * @param seed the id of the member that bootstrapped it by joining itself
 */
public record PekkoClusterGeneration(long number, long seed) {
  public static final PekkoClusterGeneration NONE = new PekkoClusterGeneration(0, 0);
}
