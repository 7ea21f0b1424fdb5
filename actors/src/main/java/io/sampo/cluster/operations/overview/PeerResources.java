package io.sampo.cluster.operations.overview;

/**
 * The resource usage of one peer. Component names are wire format.
 *
 * @param cpuLoad the process's share of its processors since the previous reading, from 0 to 1
 * @param disk the file system of the storage directory
 * @param memory the process's memory without mapped files, out of the machine's or container's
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
}
