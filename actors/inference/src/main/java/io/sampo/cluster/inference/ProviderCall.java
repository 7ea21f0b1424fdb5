package io.sampo.cluster.inference;

import java.util.List;

/** One blocking call to a model server. It is run again if a rate limit has rejected it. */
@FunctionalInterface
interface ProviderCall {
  /** Returns the smaller calls that must replace this one, or none if it has succeeded. */
  List<ProviderCall> run();
}
