package io.sampo.cluster.backup.schedule;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.ClusterClock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A schedule in the cluster metadata. Its definition and its last run have separate keys, so that a
 * finishing run cannot undo an operator's change.
 */
public record StoredBackupSchedule(String name, Definition definition, Optional<LastRun> lastRun) {
  private static final String DEFINITIONS = CatalogState.BACKUP_SCHEDULES_PREFIX;
  private static final String RUNS = "sampo/backups/runs/";
  static final Duration RETRY_DELAY = Duration.ofMinutes(1);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  /**
   * The part that an operator sets.
   *
   * @param id marks the schedule's backups, so that retention spares those of another cluster's
   *     schedule with the same name
   */
  public record Definition(UUID id, long createdMillis, BackupSchedule schedule) {
    public Definition {
      Objects.requireNonNull(id);
      Objects.requireNonNull(schedule);
    }
  }

  /**
   * The outcome of the last run of the schedule with this id.
   *
   * @param atMillis the start of a successful run, or the end of a failed one
   * @param good the last good backup, of this run or an earlier one
   */
  public record LastRun(
      UUID id, long atMillis, @Nullable String error, @Nullable GoodBackup good) {}

  /** A backup that has all writes acknowledged before {@code startedMillis}. */
  public record GoodBackup(String name, long startedMillis) {}

  /** Returns true for the metadata keys of schedules, which are hidden from key listings. */
  public static boolean isOwn(String key) {
    return key.startsWith(DEFINITIONS) || key.startsWith(RUNS);
  }

  /** Returns true if the name needs no escaping in a URL, a log line or a metric label. */
  static boolean isValidName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Returns all schedules, sorted by name. */
  static List<StoredBackupSchedule> all(CatalogState state) {
    return state.keysBelow(DEFINITIONS).keySet().stream()
        .flatMap(key -> find(state, key.substring(DEFINITIONS.length())).stream())
        .toList();
  }

  static Optional<StoredBackupSchedule> find(CatalogState state, String name) {
    var lastRun = state.value(RUNS + name, LastRun.class);
    return state
        .value(DEFINITIONS + name, Definition.class)
        .filter(_ -> isValidName(name))
        .map(found ->
            new StoredBackupSchedule(
                name, found, lastRun.filter(run -> found.id().equals(run.id()))));
  }

  static CatalogCommand setDefinition(String name, @Nullable Definition definition) {
    return set(DEFINITIONS + name, definition);
  }

  static CatalogCommand setLastRun(String name, @Nullable LastRun run) {
    return set(RUNS + name, run);
  }

  static String sessionsKey(String name) {
    return RUNS + name + "/sessions";
  }

  static CatalogCommand set(String key, @Nullable Record value) {
    return new CatalogCommand.SetKey(key, value == null ? null : CatalogCodec.text(value));
  }

  public BackupSchedule schedule() {
    return definition.schedule();
  }

  /**
   * Returns the first of the schedule's collections that exists; its supervisor runs the schedule.
   */
  Optional<UUID> supervisor(CatalogState state) {
    var named = schedule().collections();
    var entries =
        named.isEmpty()
            ? state.collections().values().stream()
            : named.stream().flatMap(one -> state.resolve(one).stream());
    return entries.min(Comparator.comparing(CollectionEntry::name)).map(CollectionEntry::uuid);
  }

  Optional<GoodBackup> lastGood() {
    return lastRun.map(LastRun::good);
  }

  boolean isDue(Instant now) {
    return !nextRun(now).isAfter(now);
  }

  /** A new schedule runs at once, and all runs missed during an outage count as one. */
  private Instant nextRun(Instant now) {
    if (lastRun.isEmpty()) {
      return now;
    }
    var last = Instant.ofEpochMilli(lastRun.get().atMillis());
    if (last.isAfter(now.plusSeconds(schedule().intervalSec()).plus(RETRY_DELAY))) {
      return now; // a clock was wrong, which must not suspend backups
    }
    var regular = firstRunAfter(last);
    return lastRun.get().error() == null
        ? regular
        : Collections.min(List.of(regular, last.plus(RETRY_DELAY)));
  }

  /** Returns the first scheduled time that is later than {@code time}. */
  private Instant firstRunAfter(Instant time) {
    long intervalSec = schedule().intervalSec();
    long offsetSec = schedule().offsetSec();
    long elapsedIntervals = Math.floorDiv(time.getEpochSecond() - offsetSec, intervalSec);
    return Instant.ofEpochSecond((elapsedIntervals + 1) * intervalSec + offsetSec);
  }

  ScheduleStatus status(CatalogState state, Instant now) {
    var success = lastGood().map(good -> Instant.ofEpochMilli(good.startedMillis()));
    var age =
        Duration.between(
            success.orElseGet(() -> Instant.ofEpochMilli(definition.createdMillis())), now);
    boolean isInFuture = age.plus(ClusterClock.MAX_SKEW).isNegative();
    long ageSec = isInFuture ? age.toSeconds() : Math.max(0, age.toSeconds());
    var schedule = schedule();
    return new ScheduleStatus(
        name,
        schedule.collections(),
        schedule.intervalSec(),
        schedule.offsetSec(),
        schedule.keepLast(),
        schedule.verify(),
        nextRun(now).truncatedTo(ChronoUnit.SECONDS),
        ageSec,
        isInFuture || ageSec > 2 * schedule.intervalSec(),
        lastGood().map(GoodBackup::name).orElse(null),
        success.orElse(null),
        supervisor(state).isEmpty()
            ? "There is no collection to back up"
            : lastRun.map(LastRun::error).orElse(null));
  }
}
