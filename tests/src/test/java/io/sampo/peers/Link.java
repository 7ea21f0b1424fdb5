package io.sampo.peers;

/** A directed network link between two peers, identified by their indexes. */
public record Link(int from, int to) {
  Link back() {
    return new Link(to, from);
  }
}
