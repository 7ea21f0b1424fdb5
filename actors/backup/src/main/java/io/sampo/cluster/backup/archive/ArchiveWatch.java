package io.sampo.cluster.backup.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects a collection's archive once an hour, and whenever damage is suspected. It remembers the
 * last incident, and sends no request to the store between inspections. Thread-safe.
 */
final class ArchiveWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveWatch.class);

  /**
   * How long the status shows an incident, so that an operator sees it even if it was repaired at
   * once.
   */
  private static final Duration REPORT_DURATION = Duration.ofDays(1);

  private final ArchiveContext context;
  private final UUID collection;
  private final Supplier<Optional<OpenChain>> openChain;

  private volatile ArchiveRepository.Listing listing = ArchiveRepository.Listing.EMPTY;
  private volatile Chain.@Nullable Incident incident;
  private volatile boolean isSuspected;
  private long period = -1;

  /**
   * The chain that was open at the last inspection. When another is opened or taken over, that one
   * is inspected at once.
   */
  private Optional<OpenChain> inspected = Optional.empty();

  private Set<UUID> damaged = Set.of();

  ArchiveWatch(ArchiveContext context, UUID collection, Supplier<Optional<OpenChain>> openChain) {
    this.context = context;
    this.collection = collection;
    this.openChain = openChain;
  }

  /** Makes an inspection due. It examines the bases again instead of using cached results. */
  void suspect() {
    isSuspected = true;
  }

  /** Returns the chains as they were listed last. */
  ArchiveRepository.Listing listing() {
    return listing;
  }

  /** Lists the chains in the store again. Blocks. */
  ArchiveRepository.Listing list() {
    var listed = context.repository().list(collection, listing);
    listing = listed;
    return listed;
  }

  /**
   * Inspects the archive if a new hour has begun, another chain is open, or damage is suspected.
   * Blocks.
   */
  synchronized void inspectIfDue() {
    long now = ArchivePolicy.period(context.nowMillis());
    var current = openChain.get();
    if (isSuspected) {
      isSuspected = false;
      period = -1;
      context.bases().invalidate();
    }
    if (now != period || (current.isPresent() && !current.equals(inspected))) {
      var inspector = new ChainInspector(context);
      try {
        current.ifPresent(chain -> inspect(chain, inspector));
        inspectEnded(inspector);
      } catch (RuntimeException e) {
        // A failing store may have listed too few files, so the cached results must not be used
        // again.
        suspect();
        throw e;
      }
      period = now;
      inspected = current;
    }
  }

  private void inspect(OpenChain chain, ChainInspector inspector) {
    // Get the bases before the last chunk, so that no base is newer than that chunk.
    var before = chain.stored();
    var found = inspector.examine(before, Optional.of(chain.writer().lastChunk()));
    long now = context.nowMillis();
    chain.tryUpdate(stored ->
        (Math.abs(now - stored.aliveMillis()) < ArchivePolicy.ALIVE_INTERVAL.toMillis()
                ? stored
                : stored.writtenBy(context.self(), chain.session(), now))
            .inspected(found, now));
    note(chain.stored().incident());
  }

  private void inspectEnded(ChainInspector inspector) {
    var listed = list();
    boolean hasChanged =
        context.archived(collection).isPresent()
            && context.repository().describeOrphans(collection, listed);
    for (var chain : listed.chains()) {
      hasChanged |= chain.end() != null && inspector.inspect(chain);
    }
    if (hasChanged) {
      listed = list();
    }
    listed.chains().stream()
        .filter(chain -> chain.end() != null || !context.isForeign(chain))
        .forEach(chain -> note(chain.incident()));
    for (var descriptor : listed.damaged()) {
      if (!damaged.contains(descriptor.chain())) {
        note(
            new Chain.Incident(
                context.nowMillis(), descriptor.file().name() + " is missing or damaged"));
      }
    }
    damaged =
        listed.damaged().stream()
            .map(ArchiveRepository.Descriptor::chain)
            .collect(Collectors.toSet());
  }

  private void note(Chain.@Nullable Incident found) {
    var known = incident;
    if (found != null && isRecent(found) && (known == null || found.millis() > known.millis())) {
      incident = found;
      LOG.warn("Archive {} is damaged: {}", collection, found.description());
    }
  }

  private boolean isRecent(Chain.Incident found) {
    return Math.abs(context.nowMillis() - found.millis()) < REPORT_DURATION.toMillis();
  }

  /** Describes the last incident, unless it is too old to report. */
  Optional<String> damage() {
    return Stream.concat(
            Stream.ofNullable(incident),
            openChain.get().map(chain -> chain.stored().incident()).stream())
        .filter(this::isRecent)
        .max(Comparator.comparingLong(Chain.Incident::millis))
        .map(last ->
            "%s (found at %s)".formatted(last.description(), Instant.ofEpochMilli(last.millis())));
  }
}
