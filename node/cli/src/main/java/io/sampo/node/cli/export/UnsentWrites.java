package io.sampo.node.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.changes.ChangeReader;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.storage.io.PortableFileNames;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Saves the writes of a former primary that its promoted standby may lack. */
public record UnsentWrites(RestClient client, Poller poller, String collection) {
  /**
   * A saved file.
   *
   * @param whole true if it has all points, because the changes are no longer known
   */
  public record Export(String collection, String file, long points, boolean whole) {}

  /** Writes a new file in the directory: the changes after the cursor, or else all points. */
  public Export export(@Nullable String cursor, String directory) {
    var file = newFile(directory);
    if (cursor != null) {
      try {
        return new Export(
            collection,
            file,
            ExportFile.write(stream -> writeChanges(cursor, stream), file),
            false);
      } catch (AdminException e) {
        // A collection without sampo_changes rejects the request.
        e.throwUnless(AdminException.Kind.GONE, AdminException.Kind.REJECTED);
      }
    }
    var all = new Exporter(client, poller, collection, Optional.empty(), List.of());
    return new Export(collection, file, ExportFile.write(all, Exporter.Format.JSONL, file), true);
  }

  /** Never replaces the file of an earlier failover. */
  private String newFile(String directory) {
    try {
      var folder = Files.createDirectories(Path.of(directory));
      return IntStream.iterate(1, number -> number + 1)
          .mapToObj(number ->
              folder.resolve(PortableFileNames.portable(collection) + "-" + number + ".jsonl"))
          .filter(file -> !Files.exists(file, LinkOption.NOFOLLOW_LINKS))
          .findFirst()
          .orElseThrow()
          .toString();
    } catch (IOException | InvalidPathException e) {
      throw CommandFailure.ofFile(
          "Cannot create " + directory, e, "Check the folder and its permissions.");
    }
  }

  private long writeChanges(String first, OutputStream stream) throws IOException {
    var reader =
        new ChangeReader(client, poller, collection, JsonNodeFactory.instance.objectNode());
    long changes = 0;
    try (stream) {
      for (var at = new ChangeReader.Position(first, true); at.more(); ) {
        var page = new StringWriter();
        at = reader.read(Optional.of(at.cursor()), false, page);
        stream.write(page.toString().getBytes(UTF_8));
        changes += page.toString().lines().count();
        poller.checkTimeout();
      }
    }
    return changes;
  }
}
