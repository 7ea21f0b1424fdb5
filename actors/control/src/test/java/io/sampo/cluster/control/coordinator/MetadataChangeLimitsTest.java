package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.storage.model.Rejection;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataChangeLimitsTest {
  private CatalogState state = CatalogState.EMPTY;

  private static CatalogCommand create(String key, Object value) {
    var metadata = new HashMap<String, @Nullable Object>();
    metadata.put(key, value);
    return MetadataFixtures.collection("c", metadata);
  }

  /** Applies the command unless the coordinator's check rejects it. */
  private Optional<Rejection> run(CatalogCommand command) {
    var change =
        CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
            .change(new UUID(0, state.index()));
    var error = MetadataChangeLimits.rejection(state, command, change);
    if (error.isEmpty()) {
      state = CatalogStateMachine.evolve(state, change);
    }
    return error;
  }

  @Test
  void valuesThatJsonCannotCarryAreRejected() {
    Object deep = 1L;
    for (int level = 0; level < 200; level++) {
      deep = List.of(deep);
    }
    for (var command :
        List.of(create("k", deep), create("k", "half \uD83D"), create("\uDC4D", 1L))) {
      assertThat(run(command)).containsInstanceOf(Rejection.BadRequest.class);
    }
  }

  @Test
  void aChangeThatCannotBeDecodedIsRejected() {
    assertThat(run(create("k", BigInteger.TEN.pow(400))).orElseThrow().text())
        .contains("number out of range");
  }

  @Test
  void aStoredErrorDoesNotQuoteAWholeRequest() {
    var delete =
        new CatalogCommand.ChangeAliases(List.of(new AliasAction.Rename("a".repeat(500_000), "b")));

    assertThat(run(delete).orElseThrow().text()).hasSizeLessThan(5_000);
  }

  @Test
  void keysCannotFillTheHeapAndCanStillBeDeleted() {
    var value = '"' + "x".repeat(100_000) + '"';
    for (int key = 0; key < 335; key++) {
      var set = new CatalogCommand.SetKey("k" + key, value);
      state =
          CatalogStateMachine.evolve(
              state,
              CatalogStateMachine.decide(state, set, Long.MAX_VALUE).change(new UUID(1, key)));
    }

    assertThat(run(new CatalogCommand.SetKey("more", value)))
        .containsInstanceOf(Rejection.BadRequest.class);
    assertThat(run(new CatalogCommand.SetKey("k0", null))).isEmpty();
  }
}
