package io.sampo.node.cli;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.moment.Moment;
import io.sampo.cluster.api.moment.MomentParser;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.Aliases;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.LongOperationRunner;
import io.sampo.node.cli.session.Session;
import io.sampo.node.cli.terminal.Table;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of {@code sampo restore} that work with archives: ranges, and restores to a moment. */
record MomentRestore(Session session, LongOperationRunner operation) {
  private static final String IF_UNFINISHED =
      "The restore may continue. Check with 'sampo restore --status'.";

  private record Result(String source, Instant at, String collection) {}

  /**
   * Lists the ranges of one collection, or of all if that is null. A restore may take an alias for
   * its target or for a deleted collection of that name, so the ranges of both are listed.
   */
  CommandExitCode listRanges(@Nullable String collection) {
    var target = collection == null ? null : Aliases.resolve(session.client(), collection);
    var warnings = new ArrayList<String>();
    var client = session.client().withWarnings(warnings::add);
    var archives =
        Stream.of(client.get("/archives", ArchivesApi.Archive[].class))
            .filter(archive ->
                collection == null
                    || archive.collection().equals(target)
                    || List.of(archive.collection(), archive.id().toString()).contains(collection))
            .toList();
    var table = new Table("COLLECTION", "FROM", "TO", "STATE", "ARCHIVE");
    for (var archive : archives) {
      for (var range : archive.ranges()) {
        var state = archive.active() ? "growing" : "not archived by this cluster";
        table.add(
            archive.collection(),
            range.from(),
            range.to(),
            Objects.requireNonNullElse(range.endReason(), state),
            archive.id());
      }
      if (archive.ranges().isEmpty()) {
        table.add(archive.collection(), "-", "-", "no base backup", archive.id());
      }
    }
    warnings.forEach(session::warn);
    if (warnings.isEmpty() && archives.isEmpty()) {
      session.note(
          "No archives%s. A collection is archived once its metadata has sampo_changes."
              .formatted(collection == null ? "" : " of '" + collection + "'"));
    }
    return session.succeed(archives, table.lines());
  }

  CommandExitCode restore(@Nullable String source, String typed, String name) {
    var body = new HashMap<>(Map.of("at", confirm(typed), "as", name));
    if (source != null) {
      body.put("collection", source);
    }
    var result =
        operation.follow(
            session,
            "Restoring '" + name + "'",
            IF_UNFINISHED,
            restore -> restore.collection().equals(name),
            () -> send(body));
    return session.succeed(
        new Result(result.collection(), result.at(), name),
        "Restored '%s' as it was at %s into '%s'."
            .formatted(result.collection(), result.at(), name));
  }

  private ArchivesApi.Restored send(Map<String, String> body) {
    var client = operation.client(session).withWarnings(session::warn);
    try {
      return client.post("/restores", body, ArchivesApi.Restored.class);
    } catch (AdminException e) {
      e.throwUnless(Kind.REJECTED, Kind.NOT_FOUND);
      throw CommandFailure.failed(
          e.getMessage(), "'sampo restore --ranges' lists what can be restored.");
    }
  }

  /** Returns a text with one reading. The server resolves a relative time, on its own clock. */
  private String confirm(String typed) {
    Moment moment;
    try {
      moment = MomentParser.parse(typed, Instant.now(), ZoneId.systemDefault());
    } catch (RejectedException e) {
      var text =
          e.rejection() instanceof Rejection.BadInput(var what) ? what : e.rejection().text();
      throw CommandFailure.usage(text, "Put a time with spaces in quotes.");
    }
    if (!(moment instanceof Moment.Unconfirmed(var reason, var choices))) {
      return typed;
    }
    var terminal = session.terminal();
    var problem = "The time '%s' %s".formatted(typed, reason);
    if (terminal.interactive()) {
      terminal.note(problem + ".");
      for (var choice : choices) {
        if (terminal.ask("Do you mean " + choice.label() + "?")) {
          return choice.text();
        }
      }
    }
    throw new CommandFailure(
        CommandExitCode.NOT_CONFIRMED,
        problem + ", so nothing was changed",
        choices.stream()
            .map(choice -> "--at " + choice.label())
            .collect(Collectors.joining(" or ", "Pass ", ", or add another zone to the time.")));
  }
}
