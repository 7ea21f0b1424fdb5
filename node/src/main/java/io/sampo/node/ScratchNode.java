package io.sampo.node;

import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.logging.QuietThreadsFilter;
import io.sampo.node.startup.StartFailure;
import io.sampo.node.warmup.Warmup;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Starts a second, private node in this process, on which the warm-up rehearses writes. It runs the
 * same code as the real node, but shares neither its data nor its configuration, metrics or logs.
 * Its files are in one subfolder of the storage folder, which its stop and every start delete.
 */
record ScratchNode(Path storage) {
  /** A smaller heap has no room for a second node. */
  private static final long MIN_HEAP_BYTES = 256L << 20;

  private Path folder() {
    return storage.resolve("rehearsal");
  }

  /** Deletes what a killed process has left. The caller must hold the storage folder's lock. */
  void delete() {
    LocalDisk.INSTANCE.delete(folder());
  }

  /** Returns true if the heap and the disk can spare the room. */
  private boolean fits() {
    return Runtime.getRuntime().maxMemory() >= MIN_HEAP_BYTES
        && DiskBudget.open(storage).level() == DiskBudget.Level.OK;
  }

  /** Starts the node on free ports of the loopback interface, unless it does not fit. */
  Optional<Warmup.Servers> start() {
    if (!fits()) {
      return Optional.empty();
    }
    var key = UUID.randomUUID().toString();
    var variables =
        Map.of(
            "QDRANT__SERVICE__HOST", InetAddress.getLoopbackAddress().getHostAddress(),
            "QDRANT__SERVICE__HTTP_PORT", "0",
            "QDRANT__SERVICE__GRPC_PORT", "0",
            "QDRANT__SERVICE__API_KEY", key,
            "QDRANT__STORAGE__WARM_UP", "false",
            "QDRANT__STORAGE__PERFORMANCE__MAX_SEARCH_THREADS", "1",
            "QDRANT__STORAGE__PERFORMANCE__OPTIMIZER_CPU_BUDGET", "1");
    var endQuiet = QuietThreadsFilter.begin();
    try {
      LocalDisk.INSTANCE.createFolder(folder());
      var loaded = ConfigLoader.load(folder().toAbsolutePath(), variables, Optional.empty());
      var node = Node.startScratch(((ConfigLoadResult.Valid) loaded).settings());
      Runnable stop =
          () -> {
            node.stop();
            endQuiet.run();
            delete();
          };
      return Optional.of(new Warmup.Servers(node.restPort(), node.grpcPort(), key, stop));
    } catch (StartFailure | RuntimeException e) {
      endQuiet.run();
      delete();
      throw new IllegalStateException("cannot start a scratch node: " + e.getMessage(), e);
    }
  }
}
