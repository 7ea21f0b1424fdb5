package io.sampo.cluster.operations.inference;

import java.util.List;

/** One blocking call to a model server. It is run again if a rate limit has rejected it. */
@FunctionalInterface
interface Call {
  /** Returns the smaller calls that must replace this one, or none if it has succeeded. */
  List<Call> run();
}
