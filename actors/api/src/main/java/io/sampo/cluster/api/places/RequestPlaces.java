package io.sampo.cluster.api.places;

/**
 * Bounds the requests that a server works on, so that no {@link Holder} can keep out another.
 * Thread-safe.
 *
 * <p>The <i>open</i> places go to anyone. A running request cannot be made to give its place back,
 * so there is a <i>reserve</i> beyond them. A holder without places may use all of it. Each
 * doubling of what its collection, its client or its tenant holds closes one step of the reserve to
 * it. It follows that:
 *
 * <ul>
 *   <li>A holder that is alone gets exactly the open places.
 *   <li>A holder that differs from that one in any account finds a third of the reserve free.
 *   <li>While holders compete, a freed place goes to those that hold less, since their limit is
 *       higher.
 * </ul>
 */
public final class RequestPlaces {
  /** With 1,024 open places, this makes steps of 8 and a reserve of 264. */
  private static final int OPEN_PLACES_PER_STEP = 128;

  private final Holdings holdings = new Holdings();
  private final int open;
  private final int step;

  public RequestPlaces(int open) {
    this.open = open;
    step = Math.ceilDiv(open, OPEN_PLACES_PER_STEP);
  }

  /**
   * Returns a place, which the caller must close.
   *
   * @throws TooBusyException if there is none for this holder
   */
  public synchronized Place take(Holder holder) {
    charge(holder);
    return new Taken(holder);
  }

  private void charge(Holder holder) {
    long beyond = holdings.total() - (long) open;
    if (beyond >= 0 && beyond >= (long) step * holdings.sum(holder, this::doublingsLeft)) {
      throw new TooBusyException(open);
    }
    holdings.add(holder);
  }

  /** Returns how often an account's places can double until they match the open ones. */
  private int doublingsLeft(int held) {
    return Math.max(0, Integer.numberOfLeadingZeros(held) - Integer.numberOfLeadingZeros(open));
  }

  private final class Taken implements Place {
    private volatile Holder holder;
    private boolean isHeld = true;

    Taken(Holder holder) {
      this.holder = holder;
    }

    @Override
    public Holder holder() {
      return holder;
    }

    @Override
    public void moveTo(Holder other) {
      synchronized (RequestPlaces.this) {
        if (isHeld && !other.equals(holder)) {
          close();
          charge(other);
          holder = other;
          isHeld = true;
        }
      }
    }

    @Override
    public void close() {
      synchronized (RequestPlaces.this) {
        if (isHeld) {
          isHeld = false;
          holdings.remove(holder);
        }
      }
    }
  }
}
