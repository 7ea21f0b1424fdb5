package io.sampo.node.config;

import com.typesafe.config.Config;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ForkJoinExecutorConfigurator.PekkoForkJoinTask;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * A fork-join pool for a Pekko dispatcher that avoids thread wakeups. A request passes through
 * several actors in turn, and waking another thread for each costs more than the actor's work. So
 * the first task that a worker submits runs next on that worker, unless an active worker steals it.
 * Further tasks wake other workers.
 *
 * <p>A task must not block on another task of the pool, except through a future or another managed
 * blocker.
 */
public final class LazyWakeupForkJoinPool extends ForkJoinPool {
  LazyWakeupForkJoinPool(int threads, ForkJoinWorkerThreadFactory factory) {
    super(threads, factory, /* handler= */ null, /* asyncMode= */ true);
  }

  @Override
  public void execute(Runnable work) {
    ForkJoinTask<?> task =
        work instanceof ForkJoinTask<?> mailbox ? mailbox : new PekkoForkJoinTask(work);
    boolean runsNext = equals(ForkJoinTask.getPool()) && ForkJoinTask.getQueuedTaskCount() == 0;
    var _ = runsNext ? lazySubmit(task) : externalSubmit(task);
  }

  /** Creates the pool for a dispatcher whose {@code executor} setting names this class. */
  public static final class Configurator extends ExecutorServiceConfigurator {
    private final int threads;

    public Configurator(Config dispatcher, DispatcherPrerequisites prerequisites) {
      super(dispatcher, prerequisites);
      threads =
          Math.clamp(
              Runtime.getRuntime().availableProcessors(),
              dispatcher.getInt("fork-join-executor.parallelism-min"),
              dispatcher.getInt("fork-join-executor.parallelism-max"));
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
      var pekko = (MonitorableThreadFactory) factory;
      return () -> new LazyWakeupForkJoinPool(threads, pekko.withName(pekko.name() + "-" + id));
    }
  }
}
