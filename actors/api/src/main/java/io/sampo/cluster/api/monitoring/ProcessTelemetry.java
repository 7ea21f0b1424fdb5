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
   * @param activeBytes committed heap and non-heap memory, plus direct buffers
   * @param allocatedBytes the part of {@code activeBytes} that is in use
   * @param metadataBytes the part used for class metadata
   * @param residentBytes the resident set size, including mapped files
   * @param retainedBytes committed but unused heap
   */
  public record Memory(
      long activeBytes,
      long allocatedBytes,
      long metadataBytes,
      long residentBytes,
      long retainedBytes) {}
}
