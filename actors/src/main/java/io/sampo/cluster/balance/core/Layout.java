package io.sampo.cluster.balance.core;

import java.util.List;

/** The planner's input: all peers and the placement of all shards. */
public record Layout(List<Site> sites, List<Placed> shards) {
  public Layout {
    sites = List.copyOf(sites);
    shards = List.copyOf(shards);
  }
}
