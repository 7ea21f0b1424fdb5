package io.sampo.cluster.wire;

/** What the other end of an open connection counts as. {@link IdentityCheck} assigns it. */
interface Standing {
  /** An end that may only use the services that are open to strangers. */
  Standing STRANGER = () -> false;

  /** Records that a frame has arrived, and returns true if its sender counts as a member now. */
  boolean onFrame();

  default void onClosed() {}
}
