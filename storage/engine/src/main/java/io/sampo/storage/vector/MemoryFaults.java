package io.sampo.storage.vector;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Keeps an unreadable page of a mapped file from crashing the JVM in a SIMD kernel.
 *
 * <p>HotSpot turns such a fault into an {@link InternalError} only in compiled code that it has
 * marked as accessing memory unsafely. A {@link VarHandle} access sets that mark, but in JDK 25 a
 * load of the Vector API does not.
 */
public final class MemoryFaults {
  private static final VarHandle UNUSED;

  @SuppressWarnings("unused") // read through the handle
  private static int unused;

  static {
    try {
      UNUSED = MethodHandles.lookup().findStaticVarHandle(MemoryFaults.class, "unused", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private MemoryFaults() {}

  /** Marks the method that this is inlined into. The compiler then removes the unused read. */
  public static void expect() {
    var _ = (int) UNUSED.get();
  }
}
