package io.sampo.node.pod;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The identity of a pod.
 *
 * @param set the name of its StatefulSet
 * @param service the headless Service, which resolves to the addresses of all pods
 */
public record Pod(String set, int ordinal, String service) {
  private static final Pattern NAME = Pattern.compile("([a-z0-9.-]+)-([0-9]{1,9})");

  /**
   * Reads {@code POD_NAME} and {@code SERVICE_NAME}.
   *
   * @throws IllegalArgumentException if one is missing or malformed
   */
  public static Pod of(Map<String, String> environment) {
    var name = NAME.matcher(environment.getOrDefault("POD_NAME", ""));
    if (!name.matches()) {
      throw new IllegalArgumentException(
          "POD_NAME must be the name of a pod of a StatefulSet, such as sampo-2");
    }
    var service = environment.getOrDefault("SERVICE_NAME", "");
    if (!service.matches("[a-z0-9.-]+")) {
      throw new IllegalArgumentException("SERVICE_NAME must be the name of the headless service");
    }
    return new Pod(name.group(1), Integer.parseInt(name.group(2)), service);
  }

  public String name() {
    return set + "-" + ordinal;
  }

  /** Returns the DNS name, which stays the same when the pod gets a new address. */
  public String host() {
    return name() + "." + service;
  }

  Pod withOrdinal(int other) {
    return new Pod(set, other, service);
  }
}
