package io.sampo.node.cli;

import static io.sampo.node.cli.terminal.TerminalTextFormatter.count;
import static io.sampo.node.cli.terminal.TerminalTextFormatter.list;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.options.DurationConverter;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code sampo backup schedule} command and its subcommands. */
@Command(
    name = "schedule",
    description = "Set, list and delete backup schedules.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupScheduleCommands.Put.class,
      BackupScheduleCommands.ListAll.class,
      BackupScheduleCommands.Delete.class
    })
final class BackupScheduleCommands {
  private BackupScheduleCommands() {}

  private static String path(String name) {
    return "/backups/schedules/" + RestClient.segment(name);
  }

  @Command(name = "set", description = "Create or replace a schedule. A new one runs at once.")
  static final class Put extends AdminCommand {
    @Parameters(index = "0", paramLabel = "SCHEDULE", description = "A name, such as nightly.")
    private String name = "";

    @Parameters(
        index = "1..*",
        paramLabel = "COLLECTION",
        description = "Collections to back up. Default: all")
    private List<String> collections = new ArrayList<>();

    @Option(
        names = "--every",
        required = true,
        paramLabel = "TIME",
        description = "The interval, such as 6h or 1d.")
    private Duration interval = Duration.ZERO;

    @Option(
        names = "--offset",
        paramLabel = "TIME",
        description = "Delays each run. With --every 1d, 3h means 03:00 UTC.")
    private Duration offset = Duration.ZERO;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "How many backups to retain. Default: " + BackupSchedule.DEFAULT_KEEP_LAST)
    private long keep = BackupSchedule.DEFAULT_KEEP_LAST;

    @Option(names = "--verify", description = "Verify each backup before older ones expire.")
    private boolean verify;

    @Override
    CommandExitCode run(Session session) {
      var schedule =
          Map.of(
              "collections",
              collections,
              "interval_sec",
              interval.toSeconds(),
              "offset_sec",
              offset.toSeconds(),
              "keep_last",
              keep,
              "verify",
              verify);
      session.client().put(path(name), schedule);
      return session.succeed(
          Map.of("schedule", name),
          "Schedule %s runs every %s and retains %s."
              .formatted(name, DurationConverter.format(interval), count(keep, "backup")));
    }
  }

  @Command(name = "list", description = "List schedules and their last backups.")
  static final class ListAll extends AdminCommand {
    @Override
    CommandExitCode run(Session session) {
      var json = session.client().get("/backups/schedules");
      var schedules = session.client().bind(json, ScheduleStatus[].class);
      var table =
          new Table("NAME", "EVERY", "KEEP", "STATE", "LAST BACKUP", "NEXT RUN", "COLLECTIONS")
              .alignRight("EVERY", "KEEP");
      for (var schedule : schedules) {
        table.add(
            schedule.name(),
            DurationConverter.format(Duration.ofSeconds(schedule.intervalSec())),
            schedule.keepLast(),
            state(schedule),
            Objects.requireNonNullElse(schedule.lastBackup(), "-"),
            schedule.nextRunAt(),
            schedule.collections().isEmpty() ? "(all)" : list(schedule.collections()));
        if (schedule.lastError() != null) {
          session.note(schedule.name() + ": " + schedule.lastError());
        }
      }
      if (schedules.length == 0) {
        session.note("No schedules. Create one with 'sampo backup schedule set'.");
      }
      return session.succeed(json, table.lines());
    }

    private static String state(ScheduleStatus schedule) {
      if (schedule.overdue()) {
        return "overdue";
      }
      return schedule.lastError() == null ? "ok" : "failing";
    }
  }

  @Command(name = "delete", description = "Delete a schedule. Its backups remain.")
  static final class Delete extends AdminCommand {
    @Parameters(paramLabel = "SCHEDULE", description = "A name from 'sampo backup schedule list'.")
    private String name = "";

    @Override
    CommandExitCode run(Session session) {
      session.client().delete(path(name));
      return session.succeed(
          Map.of("deleted", name), "Deleted schedule " + name + ". Its backups remain.");
    }
  }
}
