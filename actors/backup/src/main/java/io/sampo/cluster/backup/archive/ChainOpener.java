package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CollectionEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the chain that an archiver appends to, each time in a new session. It also parts from a
 * copy of the cluster that writes to the same store. Methods block, and one thread calls them at a
 * time.
 */
final class ChainOpener {
  private static final Logger LOG = LoggerFactory.getLogger(ChainOpener.class);

  private static final String FOREIGN_WRITER =
      "a copy of this cluster, or this one before its disks were rolled back, wrote to the same archive";

  static final String CLOCK_SET_BACK = "gap: the clock was set back";
  private static final String LOST_CHUNK = "the last chunk is missing or damaged";

  private final ArchiveContext context;
  private final UUID collection;
  private final DefinitionLog definitions;
  private final BooleanSupplier isClosed;

  /**
   * A session that is committed, but whose chain could not be opened yet. The next attempt uses it
   * again.
   */
  private @Nullable ArchiveSession pending;

  /** Why the last chain could not be continued. It becomes the incident of the next new one. */
  private Chain.@Nullable Incident incident;

  ChainOpener(
      ArchiveContext context,
      UUID collection,
      DefinitionLog definitions,
      BooleanSupplier isClosed) {
    this.context = context;
    this.collection = collection;
    this.definitions = definitions;
    this.isClosed = isClosed;
  }

  /**
   * Continues this cluster's last chain, or starts another.
   *
   * @param term the catalog index at which the claim was confirmed, just before the call
   */
  OpenChain open(CollectionEntry entry, long term) {
    var retention = entry.config().settings().changeRetention().orElseThrow();
    var chains = context.repository().chainsOf(collection);
    var session = begin(chains, term);
    var chain =
        chains.stream()
            .filter(one -> !one.isForeignTo(session))
            .reduce((_, later) -> later)
            .filter(last -> last.end() == null)
            .flatMap(last -> resume(last, session, retention))
            .orElseGet(() -> start(entry, session, retention));
    pending = null;
    return chain;
  }

  private ArchiveSession begin(List<Chain> chains, long term) {
    if (hasRival(chains)) {
      // The rival may be a former archiver of this cluster, which committed its session after this
      // peer's last confirmation. Confirming again brings the catalog up to date.
      context.confirmClaim(collection).orElseThrow(ArchiveRepository::changedMeanwhile);
    }
    boolean hasParted = hasRival(chains);
    var known = context.session(collection).orElse(null);
    if (hasParted) {
      report(FOREIGN_WRITER);
    } else if (known != null && known.equals(pending)) {
      return known;
    }
    return commit(
        new ArchiveSession(
            known == null || hasParted ? context.ids().get() : known.owner(),
            context.ids().get(),
            term));
  }

  /**
   * Returns true if a chain has a session that this cluster's catalog has never had. If the catalog
   * has no session at all, only open chains count: it drops the last session when an archive
   * expires, but another peer's store may still have ended chains of it.
   */
  private boolean hasRival(List<Chain> chains) {
    var known = context.session(collection).orElse(null);
    return chains.stream()
        .anyMatch(chain ->
            known == null
                ? chain.session() != null && chain.end() == null
                : chain.hasRivalOf(known));
  }

  private ArchiveSession commit(ArchiveSession session) {
    context.commit(ArchiveClaims.begin(collection, session));
    pending = session;
    return session;
  }

  private void report(String description) {
    LOG.warn("Archive {} needs a new range, because {}", collection, description);
    incident = new Chain.Incident(context.nowMillis(), description);
  }

  private Optional<OpenChain> resume(Chain last, ArchiveSession session, Duration retention) {
    long now = context.nowMillis();
    var taken = last.retainedFor(retention).writtenBy(context.self(), session, now);
    var writer = ChainWriter.resume(context, definitions, last, session.term());
    // A chain without a base may have been interrupted before its first chunk, which is no damage.
    if (writer.isEmpty() && !last.bases().isEmpty()) {
      report(LOST_CHUNK);
    }
    if (writer.isEmpty()) {
      context.repository().update(last, taken.ended(now, "gap: " + LOST_CHUNK));
      return Optional.empty();
    }
    long complete = writer.get().completeMillis();
    if (now < complete - Timeline.MAX_STEP_MILLIS) {
      LOG.warn("Archive {} needs a new range, because the clock was set back", collection);
      writer.get().seal();
      // A chain of an earlier release has no timeline that could show when the clock went ahead, so
      // all of its moments after now count as misdated.
      var times =
          last.timeline() == null ? last.times().misdatedAfter(now) : last.times().setBackTo(now);
      var end = new Chain.End(complete, CLOCK_SET_BACK, writer.get().lastChunk().file());
      context.repository().update(last, taken.with(times).ended(end));
      return Optional.empty();
    }
    var resumed = taken.with(last.times().skipping(complete, now, Timeline.Cause.PAUSE));
    context.repository().update(last, resumed);
    return Optional.of(new OpenChain(context, writer.get(), resumed, isClosed));
  }

  /** Returns the timeline of a chain that follows this cluster's last one. */
  private Timeline nextTimeline(ArchiveSession session, long nowMillis) {
    var chains = context.repository().chainsOf(collection);
    return chains.stream()
        .filter(chain -> !chain.isForeignTo(session))
        .reduce((_, later) -> later)
        .or(() -> chains.stream().reduce((_, later) -> later))
        .map(last ->
            last.times()
                .next(
                    Math.max(last.startedMillis(), last.end() == null ? 0 : last.end().millis()),
                    nowMillis))
        .orElse(Timeline.FIRST);
  }

  private OpenChain start(CollectionEntry entry, ArchiveSession session, Duration retention) {
    context.repository().requireRoom(0);
    long now = context.nowMillis();
    var chain =
        Chain.empty(collection, context.ids().get(), entry.name(), context.self(), now)
            .retainedFor(retention)
            .writtenBy(context.self(), session, now)
            .after(incident)
            .with(nextTimeline(session, now));
    var writer = ChainWriter.start(context, definitions, chain, session.term());
    incident = null;
    return new OpenChain(context, writer, chain, isClosed);
  }

  /**
   * Gives up a chain that another writer has taken. If that writer belongs to a copy of this
   * cluster, the two part: the chain ends at this writer's last chunk, and this cluster takes a new
   * owner. Throws unless this peer's claim is confirmed, because only then does it know all
   * sessions of its own cluster.
   *
   * @return true if this cluster has ended the chain, and so keeps it
   */
  boolean leave(OpenChain chain, Chain rival) {
    long term = context.confirmClaim(collection).orElseThrow(ArchiveRepository::changedMeanwhile);
    var other = rival.session();
    if (other == null
        || context.session(collection).filter(own -> own.continues(other)).isPresent()) {
      return false;
    }
    var parted = new ArchiveSession(context.ids().get(), context.ids().get(), term);
    // If the chain already has another owner, the other writer has noticed first, and has ended it
    // at its own last chunk.
    boolean isFirst = !rival.isForeignTo(chain.session());
    if (isFirst) {
      chain.writer().seal();
      var ended = chain.stored().writtenBy(context.self(), parted, context.nowMillis());
      context.repository().update(rival, ended.ended(chain.endHere(FOREIGN_WRITER)));
    }
    commit(parted);
    report(FOREIGN_WRITER);
    return isFirst;
  }
}
