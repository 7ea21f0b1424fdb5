package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.scheduling.Tenant;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestHeaderTest {
  private static final byte[] REQUEST = {1, 2};

  @Test
  void theHeaderAndTheRequestArriveUnchanged() {
    for (var tenant : List.of(Tenant.NONE, new Tenant(-5, 0), new Tenant(0, 7), new Tenant(5, 7))) {
      var plain = new RequestHeader(null, tenant);
      assertReads(plain.prepend(REQUEST), plain);
      for (var level : ProfileStep.Level.values()) {
        var profiled = new RequestHeader(level, tenant);
        assertReads(profiled.prepend(REQUEST), profiled);
      }
    }
  }

  @Test
  void readsThePrefixThatHasOnlyTheShardKeys() {
    byte[] message = {20, 0, 0, 0, 0, 0, 0, 0, 5, 1, 2};

    assertReads(message, new RequestHeader(null, new Tenant(5, 0)));
  }

  @Test
  void theProfileComesBeforeTheTenant() {
    var header = new RequestHeader(ProfileStep.Level.EXPLAINED, new Tenant(5, 7));

    assertThat(header.prepend(REQUEST))
        .containsExactly(9, 2, 21, 0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 7, 1, 2);
  }

  @Test
  void aLargeRequestIsNotCopiedForABasicProfile() {
    var large = new byte[1 << 20];

    assertThat(new RequestHeader(ProfileStep.Level.BASIC, Tenant.NONE).prepend(large))
        .isSameAs(large);
  }

  private static void assertReads(byte[] message, RequestHeader header) {
    var in = ByteBuffer.wrap(message);

    assertThat(RequestHeader.read(in)).isEqualTo(header);
    assertThat(in).isEqualTo(ByteBuffer.wrap(REQUEST));
  }
}
