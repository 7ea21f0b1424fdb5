package io.sampo.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.changes.ChangeReader;
import io.sampo.node.cli.changes.CursorFile;
import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.session.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The "sampo changes" command, which prints a collection's change stream. */
@Command(name = "changes", description = "Print the changes of a collection as JSON lines.")
final class ChangesCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "COLLECTION",
      description = "A collection with sampo_changes.")
  private String collection = "";

  @Option(
      names = "--cursor-file",
      paramLabel = "FILE",
      description = "Resume from this file, and keep it current.")
  private @Nullable Path cursorFile;

  @Option(names = "--scan", description = "Without a cursor, start with all points.")
  private boolean scan;

  @Option(names = "--once", description = "Exit when no change is left.")
  private boolean once;

  @Option(
      names = "--shard-key",
      paramLabel = "KEY",
      description = "Only this shard key. Repeat it for several.")
  private List<String> shardKeys = new ArrayList<>();

  @Option(names = "--no-vectors", description = "Leave out the vectors.")
  private boolean withoutVectors;

  @Override
  CommandExitCode run(Session session) {
    try {
      follow(session, cursorFile == null ? null : CursorFile.open(cursorFile));
      return CommandExitCode.OK;
    } catch (IOException e) {
      throw CommandFailure.ofFile(
          "Cannot use the cursor file " + cursorFile,
          e,
          "Check its folder, its permissions and the free space.");
    }
  }

  /** Saves a cursor only after its changes are written, so that an interruption repeats them. */
  private void follow(Session session, @Nullable CursorFile file) throws IOException {
    var terminal = session.terminal();
    var cursor = file == null ? Optional.<String>empty() : file.read();
    if (cursor.isPresent()) {
      warnUnused(session, "because the cursor file has a cursor to resume from", "--scan");
    }
    var poller =
        new Poller(
            session.ticker(),
            ChronoUnit.FOREVER.getDuration(),
            progress -> terminal.note(progress.summary()));
    var reader =
        new ChangeReader(
            session.client(), poller, collection, options(session, cursor.isPresent()));
    boolean more = true;
    while (more || !once) {
      var position = reader.read(cursor, !more, terminal.out());
      if (terminal.out().checkError()) {
        throw CommandFailure.failed(
            "Cannot write to standard output",
            "With --cursor-file, the next run repeats these changes.");
      }
      if (file != null && !cursor.equals(Optional.of(position.cursor()))) {
        file.write(position.cursor());
      }
      cursor = Optional.of(position.cursor());
      more = position.more();
    }
  }

  private ObjectNode options(Session session, boolean resumes) {
    var options =
        JsonNodeFactory.instance
            .objectNode()
            .put("start", scan ? "scan" : "now")
            .put("with_vector", !withoutVectors);
    // Also shows at once, and without retries, that the server and the collection are there.
    var listed = session.client().get(RestClient.collectionPath(collection) + "/shards");
    var present = listed.findValues("key");
    var chosen = new ArrayList<JsonNode>();
    for (var text : shardKeys) {
      if (!chosen.addAll(
          present.stream()
              .filter(key -> key.asText().equals(text) || key.toString().equals(text))
              .toList())) {
        if (resumes) {
          // The key may have been deleted.
          session.warn(
              "--shard-key has no effect, because the collection has no key "
                  + text
                  + "; the cursor tells which keys are read");
          return options;
        }
        throw CommandFailure.usage(
            "Collection '%s' has no shard key %s".formatted(collection, text),
            "GET /collections/NAME/shards lists its keys.");
      }
    }
    if (!chosen.isEmpty()) {
      options.putArray("shard_key").addAll(chosen);
    }
    return options;
  }
}
