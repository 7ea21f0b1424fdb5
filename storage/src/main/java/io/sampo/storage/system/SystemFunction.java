package io.sampo.storage.system;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A function of the C library. Where the system lacks it, calls do nothing. Any thread. */
public final class SystemFunction {
  public static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  private static final Logger LOG = LoggerFactory.getLogger(SystemFunction.class);

  private final @Nullable MethodHandle handle;

  private SystemFunction(@Nullable MethodHandle handle) {
    this.handle = handle;
  }

  /** Looks one up, which takes some milliseconds. */
  @SuppressWarnings("restricted") // callers give the types of the manual pages
  public static SystemFunction find(
      String name, FunctionDescriptor type, Linker.Option... options) {
    try {
      var linker = Linker.nativeLinker();
      return new SystemFunction(
          linker
              .defaultLookup()
              .find(name)
              .map(address -> linker.downcallHandle(address, type, options))
              .orElse(null));
    } catch (UnsupportedOperationException | IllegalCallerException e) {
      LOG.info("{} cannot be called: {}", name, e.toString());
      return new SystemFunction(null);
    }
  }

  /** What it returned, {@code null} if there is no such function. */
  public @Nullable Object call(Object... arguments) {
    try {
      return handle == null ? null : handle.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("a function of the system has another form", e);
    }
  }

  /** Calls it, and tells whether it returned 0. */
  public boolean succeeds(Object... arguments) {
    return call(arguments) instanceof Number code && code.longValue() == 0;
  }
}
