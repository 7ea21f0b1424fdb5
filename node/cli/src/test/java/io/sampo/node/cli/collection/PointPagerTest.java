package io.sampo.node.cli.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.ScriptedServer;
import io.sampo.node.cli.admin.VirtualTicker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PointPagerTest {
  private static final String SCROLL = "POST /collections/c/points/scroll";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @AutoClose private final ScriptedServer server = new ScriptedServer();

  @AutoClose
  private final RestClient client =
      new RestClient(server.url(), Optional.empty(), Optional.empty(), Optional.empty(), TIMEOUT);

  private final PointPager pager =
      new PointPager(
          new CollectionClient(client, new Poller(new VirtualTicker(), TIMEOUT, _ -> {}), "c"),
          Map.of(),
          new PointPager.Sizes(8, 8, 4000, 8000));

  @Test
  void pagesShrinkForALargePointAndGrowAgain() throws Exception {
    var large =
        "{'points': [{'id': 1, 'payload': {'t': '%s'}}], 'next_page_offset': 2}"
            .formatted("x".repeat(5000));
    server.results(
        SCROLL,
        large,
        large,
        "{'points': [{'id': 2}], 'next_page_offset': 18446744073709551615}",
        "{'points': []}");

    while (pager.hasNext()) {
      pager.next();
    }

    assertThat(server.writes())
        .map(request -> request.substring(SCROLL.length() + 1))
        .containsExactly(
            "{\"limit\":8}",
            "{\"limit\":1}",
            "{\"limit\":1,\"offset\":2}",
            "{\"limit\":4,\"offset\":18446744073709551615}");
  }

  @Test
  void failsIfTheOffsetDoesNotAdvance() throws Exception {
    server.results(SCROLL, "{'points': [{'id': 1}], 'next_page_offset': 2}");
    pager.next();

    assertThatThrownBy(pager::next).hasMessageContaining("does not advance beyond point 2");
  }
}
