package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.recorded.GoldenFile;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class RecordedRaftMessagesTest {
  /** Checks encoding only; {@link CodecTest} checks decoding. */
  @Test
  void messagesOfMembersAreAsReleased() {
    assertThat(
            CodecTest.messages().map(CodecTest::encoded).map(Base64.getEncoder()::encodeToString))
        .containsExactlyElementsOf(GoldenFile.lines("raft-message"));
  }
}
