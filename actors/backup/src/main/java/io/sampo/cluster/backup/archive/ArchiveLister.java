package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.backup.archive.ArchiveCalls.StoredRange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Collects the ranges and the status of the archives from all peers. Methods block. */
record ArchiveLister(ArchiveContext context, Archivers archivers, ArchiverClient client) {
  /**
   * Lists the ranges in all stores. That of an open chain is extended to its archiver's newest
   * moment, because an idle collection gets no new chunks.
   */
  ArchiveIndex index(List<ArchiveCalls.Archiving> active) {
    return collect(active, null, false);
  }

  /** Lists the ranges of some collections in all stores, up to their last stored chunks. */
  ArchiveIndex indexOf(Set<UUID> collections) {
    return collect(List.of(), collections, false);
  }

  /**
   * Lists all stores cheaply, from the descriptors alone. They tell the names and starts of all
   * ranges, but not their ends.
   */
  ArchiveIndex outline(List<ArchiveCalls.Archiving> active) {
    return collect(active, null, true);
  }

  private ArchiveIndex collect(
      List<ArchiveCalls.Archiving> active, @Nullable Set<UUID> collections, boolean outline) {
    var byChain = new HashMap<UUID, List<StoredRange>>();
    addAll(storedRanges(new ArchiveCalls.ListRanges(Set.of(), collections, outline)), byChain);
    var responses =
        context
            .peers()
            .askOthers(
                ArchiveCalls.LIST_RANGES,
                new ArchiveCalls.ListRanges(Set.copyOf(byChain.keySet()), collections, outline));
    responses.byPeer().values().forEach(listing -> addAll(listing.ranges(), byChain));
    for (var archiving : active) {
      var ranges = byChain.get(archiving.chain());
      if (ranges != null) {
        ranges.add(extend(ranges.removeLast(), archiving));
      } else if (archiving.chain() != null && responses.missing().isEmpty()) {
        // No store lists the open chain, so its descriptor is lost. An inspection writes it again.
        var _ = client.inspect(archiving.collection());
      }
    }
    return new ArchiveIndex(
            byChain.values().stream().flatMap(List::stream).toList(), responses.missing())
        .withoutCopies(collection -> context.session(collection).map(ArchiveSession::owner));
  }

  private static void addAll(List<StoredRange> ranges, Map<UUID, List<StoredRange>> byChain) {
    byChain.putAll(
        ranges.stream()
            .collect(
                Collectors.groupingBy(
                    StoredRange::chain, Collectors.toCollection(ArrayList::new))));
  }

  /**
   * Extends an open chain's last range to its archiver's newest moment. If the store lacks chunks
   * that the archiver has written, this starts an inspection instead.
   */
  private StoredRange extend(StoredRange last, ArchiveCalls.Archiving archiving) {
    if (last.fromMillis() == Long.MAX_VALUE || last.toMillis() >= archiving.newestMillis()) {
      return last;
    }
    if (last.damaged() || last.toMillis() < archiving.storedMillis()) {
      var _ = client.inspect(last.collection());
      return last;
    }
    return last.until(archiving.newestMillis(), last.endReason(), false);
  }

  List<StoredRange> storedRanges(ArchiveCalls.ListRanges request) {
    var collections = request.collections();
    var chains =
        collections == null
            ? context.repository().chains(request.known())
            : context.repository().chains(collections, request.known());
    return chains.stream()
        .gather(
            Gatherers.mapConcurrent(
                ArchiveRepository.MAX_CONCURRENT_READS,
                (Chain chain) -> ranges(chain, request.outline())))
        .flatMap(List::stream)
        .toList();
  }

  private List<StoredRange> ranges(Chain chain, boolean outline) {
    return ChainRanges.of(
        chain,
        context.self(),
        chain
            .newestBase()
            .filter(_ -> !outline)
            .map(base -> context.chunks().line(chain, base.chunk(), Long.MAX_VALUE)));
  }

  /**
   * Describes the archivers of all peers.
   *
   * @param durably true if clients will see the newest moments, which each archiver must then store
   *     first
   */
  List<ArchiveCalls.Archiving> archiving(boolean durably) {
    var all = new ArrayList<>(durably ? archivers.describeDurably() : archivers.describe());
    if (all.size() < archivers.collections().size()) {
      var request = new ArchiveCalls.ListArchiving(durably);
      var responses = context.peers().askOthers(ArchiveCalls.LIST_ARCHIVING, request);
      responses.byPeer().values().forEach(listing -> all.addAll(listing.collections()));
    }
    return all;
  }

  List<ArchivesApi.Status> status() {
    var known = new HashMap<UUID, ArchiverStatus>();
    archiving(false).forEach(one -> known.put(one.collection(), one.status()));
    return archivers.collections().stream()
        .map(entry -> Objects.requireNonNullElseGet(known.get(entry.uuid()), () -> unknown(entry)))
        .map(ArchiverStatus::describe)
        .toList();
  }

  private ArchiverStatus unknown(CollectionEntry entry) {
    var peer = client.archivers().archiverOf(entry.uuid()).orElse(null);
    return new ArchiverStatus(
        entry.name(),
        peer,
        null,
        context.interval().toMillis(),
        peer == null
            ? "No peer archives it yet"
            : "Peer " + peer + ", which archives it, does not respond",
        null);
  }
}
