package io.sampo.storage.shard;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A replica as a source of graph links for the other replicas of its shard. The records travel
 * between peers, so their field names are part of the peer protocol. Thread-safe.
 */
public interface LinkLender {
  /** Tells how much of a sample of points the replica has linked, or is about to link. */
  CompletableFuture<Offer> ask(Inquiry inquiry);

  /** Reads the links of some rows of an offered graph. Returns no bytes if that graph is gone. */
  CompletableFuture<byte[]> read(Page page);

  /** Finds the replica from which a shard borrows. Never blocks. */
  interface Finder {
    Finder NONE = Optional::empty;

    Optional<Choice> find();
  }

  /** A lender, and whether it is the replica that builds the shard's graphs first. */
  record Choice(LinkLender lender, boolean buildsFirst) {}

  /**
   * A request for a vector's graph with certain settings.
   *
   * @param ids a sample of the points that the borrower is about to link
   * @param waits true if the borrower waits for a build that is due, which then starts at once
   */
  record Inquiry(
      String vector, int m, int ef, boolean pointByPoint, List<String> ids, boolean waits) {
    public Inquiry {
      ids = List.copyOf(ids);
    }
  }

  /**
   * The lender's graph with most of the sampled points, and the state of its next build.
   *
   * @param rows the rows of that graph's segment, or 0 without such a graph
   * @param recall what the segment's check has measured
   * @param linked the sampled points that the graph has
   * @param pending the sampled points that a due or running build will link
   * @param hasBegun true if that build is running
   */
  record Offer(int segment, int rows, double recall, int linked, int pending, boolean hasBegun) {}

  /** The rows from {@code first} on, as many as fit in one response. */
  record Page(String vector, int segment, int first) {}
}
