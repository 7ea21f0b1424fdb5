package io.sampo.shard.hosting;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.memory.MemoryBudget;
import java.util.Optional;

/** Registries for tests that have no memory limit and no schemas. */
public final class RegistryFixture {
  private RegistryFixture() {}

  public static ReplicaRegistry empty() {
    return empty(SystemScheduler.INSTANCE);
  }

  public static ReplicaRegistry empty(Scheduler scheduler) {
    return new ReplicaRegistry(scheduler, MemoryBudget.unlimited(), _ -> Optional.empty());
  }
}
