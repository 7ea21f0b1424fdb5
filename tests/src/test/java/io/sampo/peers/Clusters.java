package io.sampo.peers;

import io.sampo.junit.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/**
 * A JUnit extension that manages a test's clusters. It stops them after the test, prints their logs
 * on failure and deletes their files on success. The shared cluster runs until a test fails on it
 * or all tests end.
 */
public final class Clusters
    implements BeforeEachCallback, AfterEachCallback, InvocationInterceptor {
  private final List<LocalCluster> opened = new ArrayList<>();
  private final List<Path> folders = new ArrayList<>();
  private boolean dynamicTestFailed;
  private @Nullable SharedCluster borrowed;
  private ExtensionContext.@Nullable Store store;

  @Override
  public void beforeEach(ExtensionContext context) {
    store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
  }

  /** Returns the three running peers of the {@link SharedCluster}, without collections. */
  public LocalCluster shared() {
    var root = Objects.requireNonNull(store);
    var shared = root.get(SharedCluster.class, SharedCluster.class);
    if (shared == null) {
      shared = SharedCluster.create(createFolder());
      root.put(SharedCluster.class, shared);
    }
    borrowed = shared;
    shared.reset();
    return shared.cluster();
  }

  /** Returns the shared cluster for a test that partitions its network. */
  public LocalCluster sharedCuttable() {
    requireLoopbackNetwork();
    return shared();
  }

  /** Creates an unstarted cluster whose peers connect directly. */
  public LocalCluster direct(int size) {
    return open(folder -> LocalCluster.direct(folder, size));
  }

  /** Starts a cluster whose peers connect directly. */
  public LocalCluster started(int size) {
    return direct(size).start();
  }

  /** Creates an unstarted cluster whose network can be partitioned. */
  public LocalCluster cuttable(int size) {
    requireLoopbackNetwork();
    return open(folder -> LocalCluster.cuttable(folder, size));
  }

  /** Skips the test, with a message, on systems with a single loopback address such as macOS. */
  public static void requireLoopbackNetwork() {
    if (!PartitionProxy.isPossible()) {
      System.err.println("SKIPPED: tests with an address per peer need all of 127.0.0.0/8");
      Assumptions.abort();
    }
  }

  private LocalCluster open(Function<Path, LocalCluster> creation) {
    folders.add(createFolder());
    opened.add(creation.apply(folders.getLast()));
    return opened.getLast();
  }

  private static Path createFolder() {
    return Uncheck.get(() -> Files.createTempDirectory("sampo-cluster"));
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
      throws Throwable {
    try {
      invocation.proceed();
    } catch (Throwable failure) {
      dynamicTestFailed = true; // JUnit does not report this to afterEach
      throw failure;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    boolean failed = dynamicTestFailed || context.getExecutionException().isPresent();
    if (failed && borrowed != null) {
      opened.add(borrowed.cluster());
      folders.add(borrowed.folder());
      Objects.requireNonNull(store).remove(SharedCluster.class);
    }
    for (var cluster : opened) {
      try (cluster) {
        if (failed) {
          System.out.println(context.getDisplayName() + " failed, files in " + folders);
          System.out.println(cluster.state());
          System.out.println(cluster.logs());
        }
      }
    }
    if (!failed) {
      folders.forEach(Shell::delete);
    }
    opened.clear();
    folders.clear();
  }
}
