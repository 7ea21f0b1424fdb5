package io.sampo.node.tls;

import java.nio.ByteBuffer;

/** One side of an exchange at the start of a connection, which precedes all of Pekko's bytes. */
interface Preamble {
  /** What the preamble needs next. */
  enum Step {
    WRITE,
    READ,
    DONE
  }

  Step step();

  /** Is called only for {@link Step#WRITE}. */
  default void write(ByteBuffer to) {}

  /** Is called only for {@link Step#READ}. */
  default void read(ByteBuffer from) {}

  /** Returns false to close the connection. It is asked before each read after the preamble. */
  boolean mayContinue();
}
