package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;

/** The size of this machine's memory pages: 4 KiB on x86-64, and 4, 16 or 64 KiB on ARM64. */
public final class PageSize {
  static final long SMALLEST_BYTES = 4096;

  public static final long BYTES =
      LibcFunction.named("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT)).call()
              instanceof Integer bytes
          ? bytes
          : SMALLEST_BYTES;

  private PageSize() {}
}
