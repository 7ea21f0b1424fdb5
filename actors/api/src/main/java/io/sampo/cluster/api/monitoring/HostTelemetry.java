package io.sampo.cluster.api.monitoring;

import java.util.OptionalLong;

/**
 * Information about the host machine or container.
 *
 * @param distribution the operating system distribution, in lower case
 * @param ramKib the total memory
 * @param diskKib the size of the file system that holds the storage folder
 * @param cpuFlags the comma-separated CPU features relevant to vector search
 */
public record HostTelemetry(
    String distribution,
    String distributionVersion,
    ContainerRuntime containerRuntime,
    int cores,
    OptionalLong ramKib,
    OptionalLong diskKib,
    String cpuFlags,
    boolean isLittleEndian) {

  public enum ContainerRuntime {
    NONE,
    DOCKER,
    KUBERNETES,
    OTHER
  }
}
