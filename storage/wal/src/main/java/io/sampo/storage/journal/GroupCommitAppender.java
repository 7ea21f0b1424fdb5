package io.sampo.storage.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Appends a commit group's requests to the WAL, after checking them against its current state. */
record GroupCommitAppender(
    JournalSettings settings, WalWriter log, WalIndexHolder indexes, HistoryHolds holds) {
  /**
   * Sentinel sequence number that deletes all of a replica's WAL events, including those that would
   * normally be retained for catch-up.
   */
  private static final long DELETE_ALL = Long.MAX_VALUE;

  /** Appends the request's atomic writes, rejecting those that cannot be written. */
  void append(CommitRequest.Append request, CommitGroup group) throws IOException {
    var conflict = conflict(request, group);
    if (conflict != null) {
      request.response().completeExceptionally(conflict);
      return;
    }
    var outcomes = new ArrayList<Optional<Exception>>(request.atomicWrites().size());
    for (var events : request.atomicWrites()) {
      try {
        log.append(events, group.changes);
        group.highest.put(events.getLast().persistenceId(), events.getLast().sequenceNumber());
        group.writes++;
        group.events += events.size();
        outcomes.add(Optional.empty());
      } catch (RejectedWriteException e) {
        outcomes.add(Optional.of(e));
      }
    }
    group.responses.add(() -> request.response().complete(outcomes));
  }

  /**
   * Returns an error if sequence numbers do not strictly ascend, as that would overwrite an
   * acknowledged event.
   */
  private @Nullable IllegalStateException conflict(
      CommitRequest.Append request, CommitGroup group) {
    for (var events : request.atomicWrites()) {
      if (events.isEmpty()) {
        return new IllegalStateException("an atomic write without events");
      }
    }
    String pid = request.atomicWrites().getFirst().getFirst().persistenceId();
    long highest = highest(pid, group);
    for (var events : request.atomicWrites()) {
      for (var event : events) {
        if (!event.persistenceId().equals(pid) || event.sequenceNumber() <= highest) {
          return new IllegalStateException(
              "event %d of %s comes after event %d of %s: another writer has used this persistence id"
                  .formatted(event.sequenceNumber(), event.persistenceId(), highest, pid));
        }
        highest = event.sequenceNumber();
      }
    }
    return null;
  }

  private long highest(String pid, CommitGroup group) {
    return Math.max(indexes.current().highest(pid), group.highest.getOrDefault(pid, 0L));
  }

  /** Appends a deletion record, unless it would change nothing. */
  void delete(CommitRequest.Delete request, CommitGroup group) throws IOException {
    String pid = request.persistenceId();
    long highest = highest(pid, group);
    long upTo = Math.min(request.upTo(), highest);
    var before = deletion(pid, group);
    boolean keeps =
        (settings.historyBytes() > 0 && request.upTo() != DELETE_ALL) || holds.covers(pid);
    long keptFrom = keeps ? before.keptFrom() : upTo + 1;
    if (request.upTo() == DELETE_ALL) {
      group.removed.add(pid); // even without a new record: evicted events may still be in the files
    }
    if (upTo > before.upTo() || (upTo == before.upTo() && keptFrom > before.keptFrom())) {
      appendDeletion(pid, upTo, keptFrom, group);
    }
    group.responses.add(() -> request.response().complete(null));
  }

  /**
   * Closes a damaged segment if it is the active one, and logs each replica's watermarks after it.
   * The log then tells without its index who has lost events, and who has not.
   */
  void retire(CommitRequest.Retire request, CommitGroup group) throws IOException {
    if (request.segment() == log.activeSegment()) {
      log.roll();
    }
    for (String pid : indexes.current().states().keySet()) {
      var last = deletion(pid, group);
      if (last.segment() <= request.segment()) {
        appendDeletion(pid, last.upTo(), last.keptFrom(), group);
      }
    }
    group.responses.add(() -> request.response().complete(null));
  }

  private void appendDeletion(String pid, long upTo, long keptFrom, CommitGroup group)
      throws IOException {
    var deletion = log.appendDeletion(pid, upTo, highest(pid, group), keptFrom);
    group.changes.add(deletion);
    group.deletions.put(pid, deletion);
  }

  /**
   * Returns a replica's latest WAL truncation, even if it is still pending in this group commit.
   */
  private WalIndexUpdate.Delete deletion(String pid, CommitGroup group) {
    var added = group.deletions.get(pid);
    if (added != null) {
      return added;
    }
    var state = indexes.current().state(pid);
    return state == null
        ? new WalIndexUpdate.Delete(pid, 0, 0, 1, 0)
        : new WalIndexUpdate.Delete(
            pid, state.deletedTo, state.highest, state.keptFrom, state.deletionSegment);
  }
}
