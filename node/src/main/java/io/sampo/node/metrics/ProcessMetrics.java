package io.sampo.node.metrics;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.OperatingSystemMXBean;
import io.sampo.storage.io.Unmapper;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/** Samples the JVM's heap, garbage collection and CPU time, and the space on the node's disks. */
public record ProcessMetrics(Path storage, Path snapshots, String version, String commit) {
  /** Records the current values in a registry that is used for one scrape. */
  void record(Gauges node) {
    process(node);
    heap(node);
    garbageCollection(node.kamon());
    disk(node.with("volume", "storage"), storage);
    disk(node.with("volume", "snapshots"), snapshots);
    node.gauge(
        "sampo_deleted_mapped_bytes",
        "Deleted shard files that stay mapped, and so take disk space, until their last reader ends.",
        Unmapper.totalRetiredBytes());
  }

  private void process(Gauges node) {
    node.with("version", version)
        .with("commit", commit)
        .gauge("sampo_build_info", "Always 1; the labels give Sampo's version and commit.", 1);
    node.gauge(
        "sampo_start_time_seconds",
        "Start time of the process since the Unix epoch.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / 1000.0);
    node.gauge(
        "sampo_cpu_cores",
        "Processors available to the process.",
        Runtime.getRuntime().availableProcessors());
    var cpu =
        node.kamon()
            .counter(
                "sampo_cpu_seconds_total",
                "User and system CPU time of the process.",
                MeasurementUnit.time().milliseconds());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      cpu.withoutTags().increment(TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime()));
    }
  }

  private static void heap(Gauges node) {
    var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    node.gauge("sampo_heap_used_bytes", "Heap in use, including garbage.", heap.getUsed());
    node.gauge(
        "sampo_heap_committed_bytes",
        "Heap that the JVM has obtained from the OS.",
        heap.getCommitted());
    node.gauge(
        "sampo_heap_max_bytes",
        "Heap limit. The process exits if it needs more.",
        Runtime.getRuntime().maxMemory());
    var lastCollection =
        collectors().stream()
            .map(GarbageCollectorMXBean::getLastGcInfo)
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(GcInfo::getEndTime));
    node.gauge(
        "sampo_heap_after_gc_bytes",
        "Heap in use after the latest garbage collection.",
        lastCollection.map(ProcessMetrics::heapAfter).orElse(0.0));
  }

  private static double heapAfter(GcInfo collection) {
    var byPool = collection.getMemoryUsageAfterGc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .flatMap(pool -> Stream.ofNullable(byPool.get(pool.getName())))
        .mapToDouble(usage -> (double) usage.getUsed())
        .sum();
  }

  private static void garbageCollection(MetricBuilding kamon) {
    var count = kamon.counter("sampo_gc_collections_total", "Garbage collections.");
    var time =
        kamon.counter(
            "sampo_gc_seconds_total",
            "Duration of garbage collections; with the default collector, of their pauses.",
            MeasurementUnit.time().milliseconds());
    for (var collector : collectors()) {
      var tags = TagSet.of("collector", collector.getName());
      count.withTags(tags).increment(collector.getCollectionCount());
      time.withTags(tags).increment(collector.getCollectionTime());
    }
  }

  private static List<GarbageCollectorMXBean> collectors() {
    return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);
  }

  /** Records the size and free space of a directory's file system, if the directory exists. */
  private static void disk(Gauges disk, Path directory) {
    long size = directory.toFile().getTotalSpace();
    if (size > 0) {
      disk.gauge(
          "sampo_disk_size_bytes",
          "Size of the file system of the storage or snapshots directory.",
          size);
      disk.gauge(
          "sampo_disk_available_bytes",
          "Free space on the file system of the storage or snapshots directory.",
          directory.toFile().getUsableSpace());
    }
  }
}
