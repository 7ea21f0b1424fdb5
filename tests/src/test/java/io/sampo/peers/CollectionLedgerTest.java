package io.sampo.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Request;
import io.sampo.harness.Response;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CollectionLedgerTest {
  private static final Response DONE = response(200, "{\"result\":true}");
  private static final Response NOTHING_DELETED = response(200, "{\"result\":false}");
  private static final Response NO_LEADER =
      response(
          500,
          "{\"status\":{\"error\":\"Service internal error: Failed to propose operation: leader is"
              + " not established within 3s\"}}");
  private static final Response TIMED_OUT =
      response(
          500,
          "{\"status\":{\"error\":\"Service internal error: Waiting for consensus operation commit"
              + " failed. Timeout set at: 3 seconds\"}}");

  private final CollectionLedger ledger = new CollectionLedger();

  @Test
  void whatWasAcknowledgedMustBeThere() {
    ledger.created("a", DONE);
    assertThat(ledger.settle(Set.of("a"))).isEmpty();
    assertThat(ledger.settle(Set.of())).containsExactly("a was acknowledged and is lost");
  }

  @Test
  void whatWasRejectedMustNotBeThere() {
    ledger.created("a", NO_LEADER);
    ledger.created("b", response(Response.UNSENT, "refused"));
    assertThat(ledger.settle(Set.of())).isEmpty();
    assertThat(ledger.settle(Set.of("a"))).containsExactly("a was refused or deleted and is there");
  }

  @Test
  void whatIsUnknownMayBeEitherButThenStaysSo() {
    ledger.created("a", TIMED_OUT);
    ledger.created("b", response(Response.LOST, "reset"));
    assertThat(ledger.settle(Set.of("a"))).isEmpty();
    assertThat(ledger.settle(Set.of("b")))
        .containsExactly("a was acknowledged and is lost", "b was refused or deleted and is there");
  }

  @Test
  void whatWasDeletedMustNotBeBack() {
    ledger.created("a", DONE);
    ledger.deleted("a", DONE);
    assertThat(ledger.settle(Set.of("a"))).containsExactly("a was refused or deleted and is there");
  }

  @Test
  void aDeletionThatFindsNothingWhereSomethingWasIsWrong() {
    ledger.created("a", DONE);
    ledger.deleted("a", NOTHING_DELETED);
    assertThat(ledger.settle(Set.of()))
        .containsExactly("a was acknowledged, and is not there when it is deleted");
  }

  @Test
  void aNewNameThatIsSaidToExistWasMadeTwice() {
    ledger.created("a", response(409, "exists"));
    assertThat(ledger.settle(Set.of())).hasSize(1);
  }

  private static Response response(int status, String text) {
    return new Response(Request.of("PUT", "/collections/a", ""), status, text);
  }
}
