package io.sampo.storage.journal;

import com.typesafe.config.Config;
import io.sampo.runtime.ChainedExecutor;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.apache.pekko.dispatch.ThreadPoolExecutorConfigurator;

/**
 * Creates a {@link ChainedExecutor} for a dispatcher whose {@code executor} setting names this
 * class. Its parallelism is the core size of the dispatcher's {@code thread-pool-executor}.
 */
public final class ChainedExecutorConfigurator extends ThreadPoolExecutorConfigurator {
  public ChainedExecutorConfigurator(Config dispatcher, DispatcherPrerequisites prerequisites) {
    super(dispatcher.getConfig("thread-pool-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    var pekko = (MonitorableThreadFactory) factory;
    int tasks = threadPoolConfig().corePoolSize();
    return () -> new ChainedExecutor(pekko.name() + "-" + id, tasks, pekko.exceptionHandler());
  }
}
