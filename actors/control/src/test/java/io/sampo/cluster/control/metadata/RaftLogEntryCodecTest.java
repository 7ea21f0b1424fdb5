package io.sampo.cluster.control.metadata;

import static io.sampo.cluster.control.metadata.MetadataFixtures.id;
import static io.sampo.cluster.control.metadata.MetadataFixtures.keySet;
import static io.sampo.cluster.control.metadata.MetadataFixtures.peer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.storage.model.Rejection;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftLogEntryCodecTest {
  @Test
  void everyOperationRoundTrips() {
    var made =
        CatalogStateMachine.decide(
                CatalogState.EMPTY,
                MetadataFixtures.collection("c", MetadataFixtures.userMetadata()),
                Long.MAX_VALUE)
            .change(id(7));
    var operations =
        List.of(
            new RaftLogOperation.Acquire(null, id(1)),
            new RaftLogOperation.Acquire(Long.MAX_VALUE, id(1)),
            new RaftLogOperation.Append(3, id(2), 4, List.of(made, keySet(2))),
            new RaftLogOperation.Append(
                3,
                id(2),
                4,
                List.of(
                    new CatalogChange(
                        id(3),
                        List.of(),
                        new CommandOutcome(false, new Rejection.NotFound("it"))))),
            new RaftLogOperation.Append(3, id(2), 4, List.of()),
            new RaftLogOperation.Announce(peer(5, 1)),
            new RaftLogOperation.Deregister(5),
            new RaftLogOperation.Form(new PekkoClusterGeneration(2, 5)),
            new RaftLogOperation.Lost(5));
    for (var operation : operations) {
      assertThat(RaftLogEntryCodec.readOperation(RaftLogEntryCodec.write(operation)))
          .isEqualTo(operation);
    }
    assertThat(kinds(operations))
        .containsExactlyInAnyOrder(RaftLogOperation.class.getPermittedSubclasses());
  }

  @Test
  void everyResultRoundTrips() {
    var responses =
        List.of(
            new RaftApplyResult.Done(),
            new RaftApplyResult.Acquired(1, Long.MAX_VALUE),
            new RaftApplyResult.Fenced(2),
            new RaftApplyResult.Conflict(3));
    for (var response : responses) {
      assertThat(RaftLogEntryCodec.readResponse(RaftLogEntryCodec.write(response)))
          .isEqualTo(response);
    }
    assertThat(kinds(responses))
        .containsExactlyInAnyOrder(RaftApplyResult.class.getPermittedSubclasses());
  }

  private static List<Class<?>> kinds(List<?> values) {
    var kinds = new ArrayList<Class<?>>();
    values.forEach(value -> {
      if (!kinds.contains(value.getClass())) {
        kinds.add(value.getClass());
      }
    });
    return kinds;
  }

  @Test
  void whatALaterVersionAddsIsIgnored() {
    assertThat(
            RaftLogEntryCodec.readOperation(
                "{\"kind\":\"lost\",\"member\":5,\"new\":1}".getBytes(UTF_8)))
        .isEqualTo(new RaftLogOperation.Lost(5));
  }

  @Test
  void anUnknownKindIsAFailure() {
    for (var bytes : List.of("{\"kind\":\"later\"}", "{}", "", "\u0000")) {
      assertThatThrownBy(() -> RaftLogEntryCodec.readOperation(bytes.getBytes(UTF_8)))
          .isInstanceOf(UncheckedIOException.class);
    }
  }
}
