package io.sampo.cluster.api.monitoring;

import java.util.OptionalLong;

/**
 * Process statistics from the operating system. Values that the platform does not provide are
 * empty.
 *
 * @param openMaps the number of memory mappings
 * @param maxMaps the limit on memory mappings
 * @param minorFaults page faults served without disk IO
 * @param majorFaults page faults that required disk IO
 */
public record ProcessTelemetry(
    OptionalLong threads,
    OptionalLong openMaps,
    OptionalLong maxMaps,
    OptionalLong openFiles,
    OptionalLong maxFiles,
    OptionalLong minorFaults,
    OptionalLong majorFaults) {

  /**
   * Memory statistics in bytes.
   *
   * @param active committed heap and non-heap memory, plus direct buffers
   * @param allocated the part of {@code active} that is in use
   * @param metadata the part used for class metadata
   * @param resident the resident set size, including mapped files
   * @param retained committed but unused heap
   */
  public record Memory(long active, long allocated, long metadata, long resident, long retained) {}
}
