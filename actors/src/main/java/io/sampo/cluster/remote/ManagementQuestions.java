package io.sampo.cluster.remote;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Questions that ask for figures, or order work that goes on on threads of its own: the steps of
 * transfers and reshardings. Whoever begins one reads no points.
 */
final class ManagementQuestions {
  private static final Set<String> KINDS =
      Stream.of(
              ShardQuestion.Figures.class,
              ShardQuestion.HowVisible.class,
              ShardQuestion.Know.class,
              ShardQuestion.Hold.class,
              ShardQuestion.Lacking.class,
              ShardQuestion.Pull.class,
              ShardQuestion.PointCopy.class,
              ShardQuestion.PointJoin.class,
              ShardQuestion.Freeze.class,
              ShardQuestion.TakeFiles.class,
              ShardQuestion.FilesHere.class,
              ShardQuestion.Release.class,
              ShardQuestion.SendChosen.class,
              ShardQuestion.GivePoints.class,
              ShardQuestion.Clean.class)
          .map(KindNames::of)
          .collect(Collectors.toUnmodifiableSet());

  private ManagementQuestions() {}

  /** Whether those bytes are such a question. Quick enough for the thread of a connection. */
  static boolean isOne(byte[] question) {
    return ShardCodec.kindOfQuestion(question).filter(KINDS::contains).isPresent();
  }
}
