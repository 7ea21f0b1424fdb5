package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.scheduling.Tenant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantCodecTest {
  private static final byte[] REQUEST = {1, 2};

  @Test
  void theTenantAndTheRequestArriveUnchanged() {
    for (var tenant : List.of(Tenant.NONE, new Tenant(-5, 0), new Tenant(0, 7), new Tenant(5, 7))) {
      var message = TenantCodec.write(REQUEST, tenant, PeerProtocolVersions.RELEASE_0_6);

      assertThat(TenantCodec.readTenant(message)).isEqualTo(tenant);
      assertThat(TenantCodec.readRequest(message)).isEqualTo(REQUEST);
    }
  }

  @Test
  void aPeerOfTheLastReleaseGetsOnlyTheShardKeys() {
    int release = PeerProtocolVersions.RELEASE_0_5;

    assertThat(TenantCodec.write(REQUEST, new Tenant(5, 7), release))
        .containsExactly(20, 0, 0, 0, 0, 0, 0, 0, 5, 1, 2);
    assertThat(TenantCodec.write(REQUEST, new Tenant(0, 7), release)).isEqualTo(REQUEST);
  }
}
