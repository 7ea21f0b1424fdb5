package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.monitoring.ClusterOverview;

/**
 * The resource usage of one peer. The field names are part of the wire format.
 *
 * @param cpuLoad the fraction of the available CPU that the process has used since the previous
 *     reading, from 0 to 1
 * @param disk the file system of the storage directory
 * @param memory the process's memory use excluding mapped files, and the total memory of the
 *     machine or container
 */
public record PeerResources(
    int cpus,
    double cpuLoad,
    Capacity disk,
    Capacity memory,
    Capacity heap,
    double requestsPerSecond,
    long uptimeSeconds) {
  /** The used and the total size of a resource; both are 0 if unknown. */
  public record Capacity(long usedBytes, long totalBytes) {
    public static final Capacity UNKNOWN = new Capacity(0, 0);
  }

  /** Describes the usage for clients. */
  ClusterOverview.Resources describe() {
    return new ClusterOverview.Resources(
        cpus,
        cpuLoad,
        disk.usedBytes(),
        disk.totalBytes(),
        memory.usedBytes(),
        memory.totalBytes(),
        heap.usedBytes(),
        heap.totalBytes(),
        requestsPerSecond,
        uptimeSeconds);
  }
}
