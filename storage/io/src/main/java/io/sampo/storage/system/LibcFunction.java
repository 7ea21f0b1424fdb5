package io.sampo.storage.system;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A C library function, called through the foreign function API. If the OS does not provide the
 * function, calls do nothing. Thread-safe.
 */
public final class LibcFunction {
  public static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  private static final Logger LOG = LoggerFactory.getLogger(LibcFunction.class);

  private final String name;
  private final FunctionDescriptor type;
  private final Linker.Option[] options;
  private boolean lookedUp;
  private @Nullable MethodHandle found;

  private LibcFunction(String name, FunctionDescriptor type, Linker.Option[] options) {
    this.name = name;
    this.type = type;
    this.options = options;
  }

  /** Declares a function. It is looked up on its first call, which takes a few milliseconds. */
  public static LibcFunction named(String name, FunctionDescriptor type, Linker.Option... options) {
    return new LibcFunction(name, type, options);
  }

  @SuppressWarnings("restricted") // callers pass the signatures from the man pages
  private synchronized @Nullable MethodHandle handle() {
    if (!lookedUp) {
      lookedUp = true;
      try {
        var linker = Linker.nativeLinker();
        found =
            linker
                .defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, type, options))
                .map(LibcFunction::spread)
                .orElse(null);
      } catch (UnsupportedOperationException | IllegalCallerException e) {
        LOG.info("C library function {} is unavailable: {}", name, e.toString());
      }
    }
    return found;
  }

  /** Adapts a handle to boxed arguments once; {@code invokeWithArguments} would at every call. */
  private static MethodHandle spread(MethodHandle handle) {
    return handle
        .asType(handle.type().generic())
        .asSpreader(Object[].class, handle.type().parameterCount());
  }

  /** Calls the function and returns its result, or {@code null} if it does not exist. */
  public @Nullable Object call(Object... arguments) {
    var handle = handle();
    try {
      return handle == null ? null : (Object) handle.invokeExact(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("a function of the system has another form", e);
    }
  }

  /** Calls the function and returns true if it returned 0. */
  public boolean succeeds(Object... arguments) {
    return call(arguments) instanceof Number code && code.longValue() == 0;
  }
}
