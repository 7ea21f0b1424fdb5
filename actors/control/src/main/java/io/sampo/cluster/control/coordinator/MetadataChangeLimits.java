package io.sampo.cluster.control.coordinator;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Rejects metadata changes that some peer could not read, apply or hold in memory. There are two
 * checks: the command is checked before it is sent to the coordinator, and the resulting change
 * before it is irrevocably appended to the Raft log.
 */
final class MetadataChangeLimits {
  /** Maximum command size, so that it fits in a Pekko remoting frame with its envelope. */
  static final int MAX_COMMAND_BYTES = 900 << 10;

  private static final int MAX_PACKED_BYTES =
      RaftGroup.MAX_OPERATION_BYTES - RaftLogEntryCodec.ENTRY_OVERHEAD_BYTES;

  /**
   * The maximum uncompressed size of a catalog change. Even a small update can reach this limit,
   * because the log entry holds the collection's complete metadata rather than a diff.
   */
  private static final int MAX_CHANGE_BYTES = 4 << 20;

  /** Limit on the heap that aliases, metadata keys and collection metadata take on every peer. */
  private static final long MAX_USER_METADATA_BYTES = 32L << 20;

  /**
   * The maximum length of an error message. The catalog stores recent errors, and their messages
   * may quote requests.
   */
  private static final int MAX_ERROR_CHARS = 4096;

  /**
   * The maximum JSON nesting depth: the limit for client requests, plus the levels added by the
   * catalog records that wrap them.
   */
  private static final int MAX_DEPTH = Payloads.MAX_DEPTH + 16;

  private static final JsonFactory PARSERS =
      Payloads.JSON
          .rebuild()
          .streamReadConstraints(
              Payloads.JSON.streamReadConstraints().rebuild().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private MetadataChangeLimits() {}

  /** Returns an error if the command is too large, or has a value that cannot be stored. */
  static Optional<Rejection> rejection(CatalogCommand command) {
    var json = CatalogCodec.write(command, CatalogCommand.class);
    if (json.length > MAX_COMMAND_BYTES) {
      return Optional.of(tooLarge(command, "%d bytes", json.length, MAX_COMMAND_BYTES));
    }
    return invalidValues(command, json);
  }

  /** Returns the error if the command's resulting change must not enter the Raft log. */
  static Optional<Rejection> rejection(
      CatalogState state, CatalogCommand command, CatalogChange change) {
    var error = change.outcome().refusal();
    if (error != null && error.text().codePoints().count() > MAX_ERROR_CHARS) {
      var text = error.text();
      return Optional.of(
          new Rejection.BadRequest(
              text.substring(0, text.offsetByCodePoints(0, MAX_ERROR_CHARS)) + "..."));
    }
    var json = RaftLogEntryCodec.json(change);
    if (json.length > MAX_CHANGE_BYTES) {
      return Optional.of(tooLarge(command, "%d bytes", json.length, MAX_CHANGE_BYTES));
    }
    int packedBytes = RaftLogEntryCodec.packedBytes(json);
    if (packedBytes > MAX_PACKED_BYTES) {
      return Optional.of(tooLarge(command, "%d bytes when packed", packedBytes, MAX_PACKED_BYTES));
    }
    return invalidValues(command, json).or(() -> dryRun(state, command, json));
  }

  /**
   * Returns the error for a value in the JSON that cannot be stored or sent to clients. REST and
   * gRPC reject such values themselves, but an uploaded snapshot's settings may contain them.
   */
  private static Optional<Rejection> invalidValues(CatalogCommand command, byte[] json) {
    try (var parser = PARSERS.createParser(new String(json, StandardCharsets.UTF_8))) {
      for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
        boolean isText = token == JsonToken.FIELD_NAME || token == JsonToken.VALUE_STRING;
        if (isText && hasLoneSurrogate(parser.getText())) {
          return Optional.of(invalid(command, "a string contains a lone surrogate"));
        }
      }
      return Optional.empty();
    } catch (IOException _) {
      return Optional.of(
          invalid(command, "values are nested more than " + Payloads.MAX_DEPTH + " levels deep"));
    }
  }

  private static boolean hasLoneSurrogate(String text) {
    return text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE);
  }

  /**
   * Test-runs a change by decoding and applying it, as every peer will after the commit. Returns
   * the error if that fails.
   */
  private static Optional<Rejection> dryRun(
      CatalogState state, CatalogCommand command, byte[] json) {
    CatalogState next;
    try {
      next = CatalogStateMachine.evolve(state, RaftLogEntryCodec.readChange(json));
    } catch (UncheckedIOException e) {
      return Optional.of(invalid(command, String.valueOf(e.getMessage())));
    }
    if (!addsUserMetadata(command)) {
      return Optional.empty();
    }
    long bytes = next.userMetadataBytes();
    return bytes > MAX_USER_METADATA_BYTES && bytes > state.userMetadataBytes()
        ? Optional.of(
            new Rejection.BadRequest(
                ("Aliases, cluster metadata keys and collection metadata would take about %d bytes"
                        + " of memory; the limit is %d. Delete some of them")
                    .formatted(bytes, MAX_USER_METADATA_BYTES)))
        : Optional.empty();
  }

  private static boolean addsUserMetadata(CatalogCommand command) {
    return command instanceof CatalogCommand.CreateCollection
        || command instanceof CatalogCommand.StartRestore
        || command instanceof CatalogCommand.StartFork
        || command instanceof CatalogCommand.RestoreDeleted
        || command instanceof CatalogCommand.UpdateCollection
        || command instanceof CatalogCommand.ChangeAliases
        || command instanceof CatalogCommand.SetKey;
  }

  private static Rejection invalid(CatalogCommand command, String fault) {
    return new Rejection.BadRequest("%s invalid: %s".formatted(errorSubject(command), fault));
  }

  private static Rejection tooLarge(CatalogCommand command, String size, int bytes, int most) {
    return new Rejection.BadRequest(
        "%s too large: %s, and no more than %d are kept"
            .formatted(errorSubject(command), size.formatted(bytes), most));
  }

  private static String errorSubject(CatalogCommand command) {
    if (command instanceof CatalogCommand.CreateCollection create) {
      return "The definition of collection `" + create.name() + "`, with its metadata, is";
    }
    if (command instanceof CatalogCommand.UpdateCollection update) {
      return "The change of collection `" + update.name() + "` is";
    }
    if (command instanceof CatalogCommand.ChangeAliases(var actions)) {
      return "The list of " + actions.size() + " changes of aliases is";
    }
    if (command instanceof CatalogCommand.SetKey set) {
      return "The value of metadata key `" + set.key() + "` is";
    }
    return command instanceof CatalogCommand.CreateShardKey create
        ? "The placement of shard key " + create.key() + " is"
        : "This change of the cluster's metadata is";
  }
}
