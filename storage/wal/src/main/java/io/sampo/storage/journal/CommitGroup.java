package io.sampo.storage.journal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A group commit: the requests that share one fsync. Commit loop only. */
final class CommitGroup {
  final List<CommitRequest> members = new ArrayList<>();
  final List<Runnable> responses = new ArrayList<>();
  final List<WalIndexUpdate> changes = new ArrayList<>();

  /** The highest sequence number that each replica has written in this group commit. */
  final Map<String, Long> highest = new HashMap<>();

  /** The latest WAL truncation of each replica in this group commit. */
  final Map<String, WalIndexUpdate.Delete> deletions = new HashMap<>();

  /** The replicas whose events this group commit deletes for good. */
  final List<String> removed = new ArrayList<>();

  boolean isRetry;
  long freeBytes;
  int writes;
  int events;

  /** Returns a new group commit that retries the failed one's unfinished requests. */
  static CommitGroup again(CommitGroup failed) {
    var group = new CommitGroup();
    group.isRetry = true;
    failed.members.stream()
        .filter(member -> !member.response().isDone())
        .forEach(group.members::add);
    return group;
  }
}
