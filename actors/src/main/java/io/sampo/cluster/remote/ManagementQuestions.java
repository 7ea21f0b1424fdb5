package io.sampo.cluster.remote;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes requests that read no points when they start: stats, and the steps of transfers and
 * reshardings. They get their own executor, so that they do not queue behind searches.
 */
final class ManagementQuestions {
  private static final Set<String> KINDS =
      Stream.of(
              ReplicationRequest.class,
              TransferRequest.class,
              ReadRequest.GetStats.class,
              ReadRequest.GetVisibility.class)
          .flatMap(SealedForms::records)
          .filter(
              kind -> kind != ReplicationRequest.Write.class && kind != TransferRequest.Merge.class)
          .map(KindNames::of)
          .collect(Collectors.toUnmodifiableSet());

  private ManagementQuestions() {}

  /** Returns whether the message is a management request. Cheap enough for the event loop. */
  static boolean isOne(byte[] question) {
    return ShardCodec.kindOfQuestion(question).filter(KINDS::contains).isPresent();
  }
}
