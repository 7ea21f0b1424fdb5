package io.sampo.node.telemetry;

import io.sampo.cluster.api.monitoring.ProcessTelemetry;
import io.sampo.storage.io.LinuxSystemFileReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Reads process statistics from the JVM and from {@code /proc}, without caching. Thread-safe. */
public final class ProcessTelemetryReader implements Supplier<ProcessTelemetry> {
  private static final long BYTES_PER_KIB = 1024;

  /** Index of the minor fault count in {@code /proc/self/stat}, counted after the command name. */
  private static final int MINOR_FAULTS = 7;

  private static final int MAJOR_FAULTS = 9;

  private final LinuxSystemFileReader files;

  public ProcessTelemetryReader() {
    this(Path.of("/"));
  }

  ProcessTelemetryReader(Path root) {
    files = new LinuxSystemFileReader(root);
  }

  @Override
  public ProcessTelemetry get() {
    var faults = faults();
    return new ProcessTelemetry(
        files.number("proc/self/status", "Threads", ":"),
        files.lineCount("proc/self/maps"),
        files.maxMappings(),
        files.fileCount("proc/self/fd"),
        files.maxFiles(),
        field(faults, MINOR_FAULTS),
        field(faults, MAJOR_FAULTS));
  }

  /**
   * Returns the fields of {@code /proc/self/stat} that follow the command name. The name itself may
   * contain spaces.
   */
  private List<String> faults() {
    return files.lines("proc/self/stat").stream()
        .map(line -> line.substring(line.lastIndexOf(')') + 1).strip())
        .map(rest -> List.of(rest.split("\\s+")))
        .findFirst()
        .orElse(List.of());
  }

  private static OptionalLong field(List<String> fields, int at) {
    return at < fields.size() ? LinuxSystemFileReader.number(fields.get(at)) : OptionalLong.empty();
  }

  public ProcessTelemetry.Memory memory() {
    var beans = ManagementFactory.getMemoryMXBean();
    var heap = beans.getHeapMemoryUsage();
    var other = beans.getNonHeapMemoryUsage();
    long direct =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
    long classes =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("Metaspace"))
            .mapToLong(pool -> pool.getUsage().getUsed())
            .sum();
    return new ProcessTelemetry.Memory(
        heap.getCommitted() + other.getCommitted() + direct,
        heap.getUsed() + other.getUsed() + direct,
        classes,
        files.number("proc/self/status", "VmRSS", ":").orElse(0) * BYTES_PER_KIB,
        heap.getCommitted() - heap.getUsed());
  }
}
