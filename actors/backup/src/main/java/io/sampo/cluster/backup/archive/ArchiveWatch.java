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
 * Inspects a collection's archive once an hour and on suspicion, and knows its last incident. In
 * between it sends no request to the store. Thread-safe.
 */
final class ArchiveWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveWatch.class);

  /** How long an incident is reported, so that an operator sees it although it is repaired. */
  private static final Duration REPORT_DURATION = Duration.ofDays(1);

  private final ArchiveContext context;
  private final UUID collection;
  private final Supplier<Optional<OpenChain>> open;

  private volatile ArchiveRepository.Listing listing = ArchiveRepository.Listing.EMPTY;
  private volatile Chain.@Nullable Incident incident;
  private volatile boolean isSuspected;
  private long period = -1;

  /** The chain that was open at the last inspection. One that is taken over gets its own. */
  private Optional<OpenChain> inspected = Optional.empty();

  private Set<UUID> damaged = Set.of();

  ArchiveWatch(ArchiveContext context, UUID collection, Supplier<Optional<OpenChain>> open) {
    this.context = context;
    this.collection = collection;
    this.open = open;
  }

  /** Makes an inspection due, which examines the bases anew. */
  void suspect() {
    isSuspected = true;
  }

  /** Returns the chains as they were listed last. */
  ArchiveRepository.Listing listing() {
    return listing;
  }

  /** Blocks. */
  ArchiveRepository.Listing list() {
    var listed = context.repository().list(collection, listing);
    listing = listed;
    return listed;
  }

  /** Blocks. */
  synchronized void inspectIfDue() {
    long now = ArchivePolicy.period(context.nowMillis());
    var current = open.get();
    if (isSuspected) {
      isSuspected = false;
      period = -1;
      context.backups().forgetDamage();
    }
    if (now != period || (current.isPresent() && !current.equals(inspected))) {
      var inspector = new ChainInspector(context);
      try {
        current.ifPresent(chain -> inspect(chain, inspector));
        inspectEnded(inspector);
      } catch (RuntimeException e) {
        suspect(); // a failing store may have listed too little
        throw e;
      }
      period = now;
      inspected = current;
    }
  }

  private void inspect(OpenChain chain, ChainInspector inspector) {
    var before = chain.stored(); // first, so that the last chunk is not older than a base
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
            open.get().map(chain -> chain.stored().incident()).stream())
        .filter(this::isRecent)
        .max(Comparator.comparingLong(Chain.Incident::millis))
        .map(last ->
            "%s (found at %s)".formatted(last.description(), Instant.ofEpochMilli(last.millis())));
  }
}
