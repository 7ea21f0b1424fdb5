package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeartbeatBundleTest {
  @Test
  void aBundleIsReadBackUnlessItIsTruncated() {
    var own = new Heartbeat(new MemberId(1), 2, 3, true, 4, Optional.empty(), false, false);
    var cold = new Heartbeat(new MemberId(5), 6, 7, true, 8, Optional.empty(), false, true);
    var bundle =
        new HeartbeatBundle(
            own, true, Optional.of(own.from()), List.of(new HeartbeatBundle.Relayed(cold, 9)));
    var bytes = bundle.toBytes();

    assertThat(HeartbeatBundle.read(bytes)).contains(bundle);
    for (int length = 0; length < bytes.length; length++) {
      assertThat(HeartbeatBundle.read(Arrays.copyOf(bytes, length))).isEmpty();
    }
  }
}
