package io.sampo.cluster.api.places;

/** One request's place among those that a server works on. Thread-safe. */
public interface Place extends AutoCloseable {
  /** The place of a request that needs none: a health check, or one of the node's own. */
  Place NONE =
      new Place() {
        @Override
        public Holder holder() {
          return new Holder(null, 0, Holder.UNKNOWN_TENANT);
        }

        @Override
        public void moveTo(Holder holder) {}

        @Override
        public void close() {}
      };

  Holder holder();

  /**
   * Charges the place to another holder, once more is known about the request. Does nothing if the
   * place has been given back.
   *
   * @throws TooBusyException if a new request of that holder would get no place
   */
  void moveTo(Holder holder);

  /** Gives the place back. Idempotent. */
  @Override
  void close();
}
