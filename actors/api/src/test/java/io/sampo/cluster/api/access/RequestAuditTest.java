package io.sampo.cluster.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.ShardKey;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestAuditTest {
  @Test
  void recordsTheShardKeysOfTheRequestedCollection() {
    var events = new ArrayList<AuditEvent>();
    var log =
        (AuditLog)
            Proxy.newProxyInstance(
                AuditLog.class.getClassLoader(),
                new Class<?>[] {AuditLog.class},
                (_, method, arguments) ->
                    method.getName().equals("isKept") || events.add((AuditEvent) arguments[0]));
    var open = ClientSecuritySettings.OPEN;
    var security =
        new ClientSecuritySettings(
            open.keys(), open.keyless(), open.existence(), open.started(), open.tls(), log, false);
    Set<ShardKey> keys = Set.of(new ShardKey.Num(7));
    var rights =
        new Rights.PerCollection(
            Map.of("bound", Rights.Level.READ, "whole", Rights.Level.READ), Map.of("bound", keys));
    var request = new AuditEvent.Request("GET /", "/", Optional.empty(), _ -> Optional.empty());

    for (var collection : Arrays.asList("bound", "whole", null)) {
      RequestAudit.begin(security, new AuthResult.Authenticated(rights), () -> request)
          .finish(collection, 200);
    }

    assertThat(events).map(AuditEvent::shardKeys).containsExactly(keys, Set.of(), Set.of());
  }
}
