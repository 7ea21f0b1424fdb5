package io.sampo.node.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.sampo.storage.io.LocalDisk;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/** Switches G1's periodic collections off and on, as {@link PeriodicGcPolicy} decides. */
public final class PeriodicGcSwitch {
  private static final String OPTION = "G1PeriodicGCInterval";

  /** The launcher's interval. Any other is the operator's choice, and stays. */
  private static final Duration INTERVAL = Duration.ofSeconds(25);

  private static final String ON = Long.toString(INTERVAL.toMillis());
  private static final String OFF = "0";

  private final PeriodicGcPolicy policy = new PeriodicGcPolicy();
  private String value = ON;

  private PeriodicGcSwitch() {}

  /** Starts a timer that ends with the actor system. */
  public static void start(ActorSystem<?> system) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                INTERVAL, INTERVAL, new PeriodicGcSwitch()::update, system.executionContext());
  }

  private synchronized void update() {
    ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(collector -> collector.getName().equals("G1 Young Generation"))
        .forEach(this::update);
  }

  private void update(GarbageCollectorMXBean young) {
    var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (options.getVMOption(OPTION).getValue().equals(value)) {
      var sample =
          new PeriodicGcPolicy.Sample(
              Runtime.getRuntime().totalMemory(),
              young.getCollectionCount(),
              LocalDisk.INSTANCE.releases());
      value = policy.shouldCollect(sample) ? ON : OFF;
      options.setVMOption(OPTION, value);
    }
  }
}
