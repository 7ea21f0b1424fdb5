package io.sampo.storage.shard;

/** A shard of this node as it was at one moment; reads never keep a writer waiting. */
public interface LocalView extends ShardView {

  /**
   * Answers on this thread, which must be one for reads, or that of an update which depends on the
   * answer. Refuses by throwing.
   */
  <A> A readHere(ShardRead.Direct<A> request, Deadline deadline);

  /** The same with what clients do not see yet: what an update has to start from. */
  default LocalView stored() {
    return this;
  }

  /** Up to which operation clients see the data of this view. Cheap; any thread. */
  default Visibility visibility() {
    return Visibility.ALL;
  }
}
