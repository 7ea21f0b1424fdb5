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

  private final String name;
  private final FunctionDescriptor type;
  private final Linker.Option[] options;
  private boolean sought;
  private @Nullable MethodHandle found;

  private SystemFunction(String name, FunctionDescriptor type, Linker.Option[] options) {
    this.name = name;
    this.type = type;
    this.options = options;
  }

  /** It is looked up at its first call, which takes some milliseconds. */
  public static SystemFunction named(
      String name, FunctionDescriptor type, Linker.Option... options) {
    return new SystemFunction(name, type, options);
  }

  @SuppressWarnings("restricted") // callers give the types of the manual pages
  private synchronized @Nullable MethodHandle handle() {
    if (!sought) {
      sought = true;
      try {
        var linker = Linker.nativeLinker();
        found =
            linker
                .defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, type, options))
                .orElse(null);
      } catch (UnsupportedOperationException | IllegalCallerException e) {
        LOG.info("{} cannot be called: {}", name, e.toString());
      }
    }
    return found;
  }

  /** What it returned, {@code null} if there is no such function. */
  public @Nullable Object call(Object... arguments) {
    var handle = handle();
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
