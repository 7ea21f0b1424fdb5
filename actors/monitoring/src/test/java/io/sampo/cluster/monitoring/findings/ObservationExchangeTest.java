package io.sampo.cluster.monitoring.findings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.ConnectError;
import io.sampo.cluster.wire.PeerCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservationExchangeTest {

  @Test
  void readsTheMessageOfProtocol13() {
    var recorded =
        """
        {"observations":[{"peer":2,"ageMillis":5,"contacts":[{"peer":3,"heard":true,\
        "error":{"kind":"REFUSED","reason":"r"}}],"diskError":"d",\
        "expiries":[{"certificate":"c","atMillis":7,"past":true}]}]}\
        """;
    var contact =
        new Observation.Contact(3, true, new ConnectError(ConnectError.Kind.REFUSED, "r"));
    var message =
        new ObservationExchange.Message(
            List.of(
                new Observation(
                    2,
                    5,
                    List.of(contact),
                    "d",
                    List.of(new Observation.Expiry("c", 7, true)),
                    List.of())));
    var codec = PeerCodec.json(ObservationExchange.Message.class);

    assertThat(new String(codec.write(message), UTF_8)).isEqualTo(recorded);
    assertThat(codec.read(recorded.getBytes(UTF_8))).isEqualTo(message);
  }
}
