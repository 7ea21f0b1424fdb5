package io.sampo.contract;

import java.io.IOException;

/** A running server that an oracle is replayed against, over one protocol. */
public interface OracleTarget extends AutoCloseable {
  /** Sends the step's request and returns the response. */
  OracleResponse send(OracleStep step) throws IOException;

  /** Deletes all collections and aliases. */
  void reset();

  @Override
  default void close() {}
}
