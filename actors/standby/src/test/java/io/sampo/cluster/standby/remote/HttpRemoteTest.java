package io.sampo.cluster.standby.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.runtime.http.HttpConnector;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HttpRemoteTest {
  private final List<String> opened = new ArrayList<>();

  private HttpConnector refusing(String pool) {
    return url -> {
      opened.add(pool + " " + url.getPort());
      throw new ConnectException();
    };
  }

  @Test
  void triesEachUrlAndKeepsListingsOffTheFollowersConnections() {
    var urls = List.of(URI.create("https://127.0.0.1:1"), URI.create("https://127.0.0.1:2"));
    var remote =
        new HttpRemote(
            new RemoteSettings("east", urls, Optional.empty()),
            refusing("points"),
            refusing("listings"));

    for (var request :
        List.<SourceRequest<?>>of(
            new SourceRequest.ListCollections(-1),
            new SourceRequest.Read(new SourceRequest.Known("", 0, ""), 0, true))) {
      assertThatThrownBy(() -> remote.call(request)).hasMessageContaining("refused");
    }

    assertThat(opened).containsExactly("listings 1", "listings 2", "points 1", "points 2");
  }
}
