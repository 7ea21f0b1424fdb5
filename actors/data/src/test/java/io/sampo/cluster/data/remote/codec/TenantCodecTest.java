package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.scheduling.Tenant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantCodecTest {
  private static final byte[] REQUEST = {1, 2};

  @Test
  void theTenantAndTheRequestArriveUnchanged() {
    for (var tenant : List.of(Tenant.NONE, new Tenant(-5, 0), new Tenant(0, 7), new Tenant(5, 7))) {
      var message = TenantCodec.write(REQUEST, tenant);

      assertThat(TenantCodec.readTenant(message)).isEqualTo(tenant);
      assertThat(TenantCodec.readRequest(message)).isEqualTo(REQUEST);
    }
  }

  @Test
  void readsThePrefixThatHasOnlyTheShardKeys() {
    byte[] message = {20, 0, 0, 0, 0, 0, 0, 0, 5, 1, 2};

    assertThat(TenantCodec.readTenant(message)).isEqualTo(new Tenant(5, 0));
    assertThat(TenantCodec.readRequest(message)).isEqualTo(REQUEST);
  }
}
