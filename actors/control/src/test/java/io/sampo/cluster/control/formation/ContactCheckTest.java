package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.PeerHealth.Contact;
import io.sampo.shard.model.Reach;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ContactCheckTest {
  private final ContactCheck check = new ContactCheck(Duration.ofMillis(1500));
  private long nanos;

  private Contact after(long millis, Reach reach, boolean isCurrent) {
    nanos += Duration.ofMillis(millis).toNanos();
    return check.next(reach, isCurrent, nanos);
  }

  @Test
  void aPeerThatStartsAloneIsNeverCutOff() {
    assertThat(after(60_000, Reach.MINORITY, false)).isEqualTo(Contact.EARLY);
    assertThat(after(250, Reach.HALF, false)).isEqualTo(Contact.HEARD);
  }

  @Test
  void aMinorityIsCutOffUntilItHasTheMetadataOfAMajority() {
    after(0, Reach.MAJORITY, true);

    assertThat(after(3_250, Reach.MINORITY, false)).isEqualTo(Contact.HEARD);
    assertThat(after(250, Reach.MINORITY, false)).isEqualTo(Contact.CUT_OFF);
    assertThat(after(250, Reach.MAJORITY, false)).isEqualTo(Contact.CUT_OFF);
    assertThat(after(250, Reach.MAJORITY, true)).isEqualTo(Contact.HEARD);
  }

  @Test
  void aPauseCountsTowardsTheLimit() {
    after(0, Reach.MAJORITY, true);

    assertThat(after(20_000, Reach.MAJORITY, false)).isEqualTo(Contact.HEARD);
    assertThat(after(250, Reach.MINORITY, false)).isEqualTo(Contact.CUT_OFF);
  }
}
