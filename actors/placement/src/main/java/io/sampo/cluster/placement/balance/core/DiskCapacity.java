package io.sampo.cluster.placement.balance.core;

/**
 * How much a peer's disk can hold, in the unit of {@link ShardPlacement#bytes}. Both figures
 * include the replicas that it has, and are negative if other files alone make it low on space.
 *
 * @param maxBytes the size of its replicas above which it is low on space, and gives some away
 * @param fillBytes the size up to which it takes replicas; less than {@code maxBytes}, so that a
 *     replica does not come and go
 */
public record DiskCapacity(long maxBytes, long fillBytes) {
  /** The capacity of a peer that has not reported its disk. */
  public static final DiskCapacity UNKNOWN = new DiskCapacity(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Returns the capacity of this disk once it is known to take no replica. */
  public DiskCapacity closed() {
    return new DiskCapacity(maxBytes, -1);
  }
}
