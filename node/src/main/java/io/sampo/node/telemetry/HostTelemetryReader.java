package io.sampo.node.telemetry;

import io.sampo.cluster.api.monitoring.HostTelemetry;
import io.sampo.cluster.api.monitoring.HostTelemetry.ContainerRuntime;
import io.sampo.storage.io.LinuxSystemFileReader;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads information about the host for telemetry. Thread-safe. */
public final class HostTelemetryReader implements Supplier<HostTelemetry> {
  private static final long BYTES_PER_KIB = 1024;

  /** The CPU features relevant to vector search, in the order in which they are reported. */
  private static final List<String> FLAGS =
      List.of("sse", "sse2", "avx", "avx2", "fma", "f16c", "avx512f", "avx512vl", "neon", "asimd");

  private final LinuxSystemFileReader files;
  private final Path storage;
  private final Map<String, String> environment;

  /** Empty until the first request. Linux builds {@code /proc/cpuinfo} anew for each reader. */
  private volatile Optional<String> cpuFlags = Optional.empty();

  /** Creates a reader that reports the size of the disk that holds {@code storage}. */
  public HostTelemetryReader(Path storage) {
    this(Path.of("/"), storage, System.getenv());
  }

  HostTelemetryReader(Path root, Path storage, Map<String, String> environment) {
    files = new LinuxSystemFileReader(root);
    this.storage = storage;
    this.environment = environment;
  }

  @Override
  public HostTelemetry get() {
    return new HostTelemetry(
        release("ID", System.getProperty("os.name", "unknown")).toLowerCase(Locale.ROOT),
        release("VERSION_ID", System.getProperty("os.version", "unknown")),
        containerRuntime(),
        Runtime.getRuntime().availableProcessors(),
        files.number("proc/meminfo", "MemTotal", ":"),
        diskKib(),
        cpuFlags.orElseGet(this::readFlags),
        ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN));
  }

  private ContainerRuntime containerRuntime() {
    if (environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      return ContainerRuntime.KUBERNETES;
    }
    if (files.exists(".dockerenv")) {
      return ContainerRuntime.DOCKER;
    }
    return files.exists("run/.containerenv") ? ContainerRuntime.OTHER : ContainerRuntime.NONE;
  }

  private String release(String word, String otherwise) {
    return files
        .value("etc/os-release", word, "=")
        .map(text -> text.replace("\"", ""))
        .orElse(otherwise);
  }

  private OptionalLong diskKib() {
    // Unlike a FileStore, a File does not search the table of mounts.
    long bytes = storage.toFile().getTotalSpace();
    return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes / BYTES_PER_KIB);
  }

  /**
   * Returns the relevant CPU features, which {@code /proc/cpuinfo} lists under "flags" on x86 and
   * "Features" on ARM.
   */
  private String readFlags() {
    var known =
        files
            .value("proc/cpuinfo", "flags", ":")
            .or(() -> files.value("proc/cpuinfo", "Features", ":"))
            .map(text -> Set.of(text.split("\\s+")))
            .orElse(Set.of());
    var flags = FLAGS.stream().filter(known::contains).collect(Collectors.joining(","));
    cpuFlags = Optional.of(flags);
    return flags;
  }
}
