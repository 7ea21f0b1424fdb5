package io.sampo.cluster.data.routing.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpdateResultMergerTest {
  private static final String PREFIX =
      "1 out of 2 shards failed to apply operation. First error captured: ";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static Rejection of(Rejection first) {
    return UpdateResultMerger.partialFailure(1, 2, first);
  }

  @Test
  void keepsTheKindOfTheFirstError() {
    assertThat(of(new Rejection.NotFound("x")))
        .isEqualTo(new Rejection.NotFound(PREFIX + "Not found: x"));
    assertThat(of(new Rejection.RateLimited("x", SECOND)))
        .isEqualTo(new Rejection.RateLimited(PREFIX + "Rate limiting exceeded: x", SECOND));
  }

  @Test
  void reportsSomeKindsAsMoreGeneralOnes() {
    assertThat(of(new Rejection.AlreadyExists("x"))).isInstanceOf(Rejection.BadInput.class);
    assertThat(of(new Rejection.Inference("x"))).isInstanceOf(Rejection.BadRequest.class);
    assertThat(of(new Rejection.ChecksumMismatch("x", "y")))
        .isInstanceOf(Rejection.BadRequest.class);
    assertThat(of(new Rejection.Locked("x"))).isInstanceOf(Rejection.Forbidden.class);
    assertThat(of(new Rejection.Standalone())).isInstanceOf(Rejection.Internal.class);
  }

  @Test
  void passesOnErrorsWithAFixedSentence() {
    for (var first :
        List.<Rejection>of(new Rejection.Timeout("x", SECOND), new Rejection.NotImplemented("x"))) {
      assertThat(of(first)).isSameAs(first);
    }
  }
}
