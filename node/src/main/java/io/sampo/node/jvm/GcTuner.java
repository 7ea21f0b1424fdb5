package io.sampo.node.jvm;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.sampo.storage.io.LocalDisk;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sets G1's options as {@link PeriodicGcPolicy} and {@link HeapHeadroomPolicy} decide. An option
 * with another value than the launcher's is the operator's choice, and stays.
 */
public final class GcTuner {
  private static final String PERIOD = "G1PeriodicGCInterval";
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  /** The launcher's interval of periodic collections. */
  private static final Duration INTERVAL = Duration.ofSeconds(25);

  /** The launcher's distance between the bounds on free heap. */
  private static final int SPREAD = 10;

  private final PeriodicGcPolicy periodic = new PeriodicGcPolicy();
  private final HeapHeadroomPolicy headroom =
      new HeapHeadroomPolicy(Runtime.getRuntime().maxMemory());
  private long periodMillis = INTERVAL.toMillis();
  private int freePercent = HeapHeadroomPolicy.IDLE_FREE_PERCENT;

  private GcTuner() {}

  /** Starts to follow G1's young collections, and a timer that ends with the actor system. */
  public static void start(ActorSystem<?> system) {
    var tuner = new GcTuner();
    for (var young : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (young.getName().equals("G1 Young Generation")
          && young instanceof NotificationEmitter emitter) {
        Runnable tick = () -> tuner.switchPeriodicCollections(young);
        var _ =
            system
                .scheduler()
                .scheduleWithFixedDelay(INTERVAL, INTERVAL, tick, system.executionContext());
        emitter.addNotificationListener((collected, _) -> tuner.setHeadroom(collected), null, null);
      }
    }
  }

  private synchronized void switchPeriodicCollections(GarbageCollectorMXBean young) {
    if (has(PERIOD, periodMillis)) {
      var sample =
          new PeriodicGcPolicy.Sample(
              Runtime.getRuntime().totalMemory(),
              young.getCollectionCount(),
              LocalDisk.INSTANCE.releases());
      periodMillis = periodic.shouldCollect(sample) ? INTERVAL.toMillis() : 0;
      set(PERIOD, periodMillis);
    }
  }

  private synchronized void setHeadroom(Notification collected) {
    if (!has(MIN_FREE, freePercent) || !has(MAX_FREE, (long) freePercent + SPREAD)) {
      return;
    }
    var collection =
        GarbageCollectionNotificationInfo.from((CompositeData) collected.getUserData());
    freePercent =
        headroom.onCollection(
            Duration.ofMillis(collection.getGcInfo().getEndTime()),
            collection.getGcCause().equals("G1 Periodic Collection"),
            Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    // The JVM rejects a lower bound above the upper one.
    set(MAX_FREE, 100);
    set(MIN_FREE, freePercent);
    set(MAX_FREE, (long) freePercent + SPREAD);
  }

  private static boolean has(String option, long value) {
    return options().getVMOption(option).getValue().equals(Long.toString(value));
  }

  private static void set(String option, long value) {
    options().setVMOption(option, Long.toString(value));
  }

  private static HotSpotDiagnosticMXBean options() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }
}
