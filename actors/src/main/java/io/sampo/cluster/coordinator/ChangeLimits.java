package io.sampo.cluster.coordinator;

import io.sampo.cluster.catalog.CatalogChange;
import io.sampo.cluster.catalog.CatalogCodec;
import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.consensus.RaftGroup;
import io.sampo.cluster.metadata.LogCodec;
import io.sampo.cluster.wire.Protocol;
import io.sampo.storage.model.Refusal;
import java.util.Optional;

/** How large a change of the metadata may be: it travels to the coordinator, then into the log. */
final class ChangeLimits {
  /** A command fits a frame between actor systems, with room for what stands around it. */
  static final int LARGEST_COMMAND_BYTES = 900 << 10;

  private static final int LARGEST_PACKED_BYTES =
      RaftGroup.MAX_OPERATION_BYTES - LogCodec.ROUND_CHANGE_BYTES;

  private ChangeLimits() {}

  /**
   * Why the coordinator cannot be asked for it. One of the first release does not say that a change
   * is too large for it, so that is found out here.
   */
  static Optional<Refusal> refusal(CatalogCommand command, LogReaders readers) {
    int bytes = CatalogCodec.write(command, CatalogCommand.class).length;
    return bytes <= LARGEST_COMMAND_BYTES
        ? unread(command, LogCodec.mayBePacked(bytes), readers)
        : Optional.of(tooLarge(command, "%d bytes", bytes, LARGEST_COMMAND_BYTES));
  }

  /** Why the log does not take what follows from the command. */
  static Optional<Refusal> refusal(
      CatalogCommand command, CatalogChange change, LogReaders readers) {
    var size = LogCodec.size(change);
    return size.bytes() <= LARGEST_PACKED_BYTES
        ? unread(command, size.mayBePacked(), readers)
        : Optional.of(
            tooLarge(command, "%d bytes when packed", size.bytes(), LARGEST_PACKED_BYTES));
  }

  /** A peer that cannot read an entry of the log takes no part in consensus any more. */
  private static Optional<Refusal> unread(
      CatalogCommand command, boolean mayBePacked, LogReaders readers) {
    if (command instanceof CatalogCommand.StartResharding) {
      return readers
          .lacks(Protocol.MARKS)
          .map(
              peer ->
                  new Refusal.Precondition(
                      ("Shards are added and removed when all peers run this version. Peer %s runs"
                              + " an earlier one or was not heard yet. Upgrade that peer, or start"
                              + " it, and try again")
                          .formatted(peer)));
    }
    return mayBePacked
        ? readers
            .lacksPacked()
            .map(
                peer ->
                    new Refusal.Precondition(
                        ("%s too large for peer %s, which runs an earlier version or was not heard"
                                + " yet. Upgrade that peer, or start it, and try again")
                            .formatted(what(command), peer)))
        : Optional.empty();
  }

  private static Refusal tooLarge(CatalogCommand command, String size, int bytes, int most) {
    return new Refusal.BadRequest(
        "%s too large: %s, and no more than %d are kept"
            .formatted(what(command), size.formatted(bytes), most));
  }

  private static String what(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.CreateCollection create ->
          "The definition of collection `" + create.name() + "`, with its metadata, is";
      case CatalogCommand.UpdateCollection update ->
          "The change of collection `" + update.name() + "` is";
      case CatalogCommand.ChangeAliases(var actions) ->
          "The list of " + actions.size() + " changes of aliases is";
      case CatalogCommand.SetKey set -> "The value of metadata key `" + set.key() + "` is";
      case CatalogCommand.CreateShardKey create ->
          "The placement of shard key " + create.key() + " is";
      case CatalogCommand.DeleteCollection _,
          CatalogCommand.CreateIndex _,
          CatalogCommand.DropIndex _,
          CatalogCommand.CreateVector _,
          CatalogCommand.DropVector _,
          CatalogCommand.DropShardKey _,
          CatalogCommand.SetReplicaStates _,
          CatalogCommand.DeclareDead _,
          CatalogCommand.StartTransfer _,
          CatalogCommand.RecoverReplica _,
          CatalogCommand.CopyPoints _,
          CatalogCommand.OpenTransfer _,
          CatalogCommand.FinishTransfer _,
          CatalogCommand.AbortTransfer _,
          CatalogCommand.ReplaceTransfer _,
          CatalogCommand.StartResharding _,
          CatalogCommand.AdvanceResharding _,
          CatalogCommand.EndResharding _,
          CatalogCommand.AbortResharding _,
          CatalogCommand.DropReplica _,
          CatalogCommand.ReviveShard _,
          CatalogCommand.RemovePeer _ ->
          "This change of the cluster's metadata is";
    };
  }
}
