package io.sampo.node.jvm;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Applies {@link HeapHeadroomPolicy} to the launcher's bounds on free heap after each collection.
 */
public final class HeapHeadroomSwitch {
  private static final String MIN = "MinHeapFreeRatio";
  private static final String MAX = "MaxHeapFreeRatio";

  /**
   * The launcher's distance between the bounds. Other bounds are the operator's choice, and stay.
   */
  private static final int SPREAD = 10;

  private final HeapHeadroomPolicy policy =
      new HeapHeadroomPolicy(Runtime.getRuntime().maxMemory());
  private int freePercent = HeapHeadroomPolicy.IDLE_FREE_PERCENT;

  private HeapHeadroomSwitch() {}

  public static void start() {
    var headroom = new HeapHeadroomSwitch();
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collector.getName().equals("G1 Young Generation")
          && collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(
            (notification, _) -> headroom.update(notification), null, null);
      }
    }
  }

  private synchronized void update(Notification notification) {
    var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (Integer.parseInt(options.getVMOption(MIN).getValue()) != freePercent
        || Integer.parseInt(options.getVMOption(MAX).getValue()) != freePercent + SPREAD) {
      return;
    }
    var collection =
        GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
    freePercent =
        policy.onCollection(
            Duration.ofMillis(collection.getGcInfo().getEndTime()),
            collection.getGcCause().equals("G1 Periodic Collection"),
            Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    // The JVM rejects a lower bound above the upper one.
    options.setVMOption(MAX, "100");
    options.setVMOption(MIN, Integer.toString(freePercent));
    options.setVMOption(MAX, Integer.toString(freePercent + SPREAD));
  }
}
