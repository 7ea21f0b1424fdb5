package io.sampo.lifetime;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/** A primary, its standby and their bucket, with the lives that go through their steps together. */
final class Sites implements AutoCloseable {
  final Path folder;
  final Bucket bucket = new Bucket();

  private final List<SiteLife> lives = new CopyOnWriteArrayList<>();
  private final Consumer<Failure> listener;
  private Site primary;
  private Site standby;
  private volatile String step = "the creation";

  /** Creates sites that are not started. The listener hears of each life that fails. */
  Sites(Path folder, Consumer<Failure> listener) {
    this.folder = folder;
    this.listener = listener;
    primary = new Site(folder, "east");
    standby = new Site(folder, "west");
    primary.addRemote(standby);
    standby.addRemote(primary);
    both().forEach(site -> bucket.serve(site.servers, site.name));
  }

  Site primary() {
    return primary;
  }

  Site standby() {
    return standby;
  }

  List<Site> both() {
    return List.of(primary, standby);
  }

  void swapRoles() {
    var former = primary;
    primary = standby;
    standby = former;
  }

  /** Starts the sites and the lives. */
  void start(List<Plan> plans) {
    plans.forEach(plan -> lives.add(new SiteLife(plan, primary)));
    both().stream()
        .map(site -> CompletableFuture.runAsync(site.servers::start, Thread::startVirtualThread))
        .toList()
        .forEach(Waits::join);
    standby.call("PUT", "/standby", "remote", primary.name);
    forEach(SiteLife::create);
  }

  /** Names the step that failures are reported in. */
  void begin(String name) {
    step = name;
    lives.forEach(one -> one.life().client.note("# " + name + " with " + primary.name + " first"));
  }

  boolean hasLives() {
    return !lives.isEmpty();
  }

  /** Runs an action for all lives side by side. A life in which it fails is over. */
  void forEach(Consumer<SiteLife> action) {
    map(
        one -> {
          action.accept(one);
          return true;
        });
  }

  /** Like {@link #forEach}, and returns the result of each life. */
  <T> Function<SiteLife, T> map(Function<SiteLife, T> action) {
    var results = new ConcurrentHashMap<SiteLife, T>();
    lives.stream()
        .map(one -> Waits.start(() -> attempt(one, () -> results.put(one, action.apply(one)))))
        .toList()
        .forEach(Waits::join);
    return one -> Objects.requireNonNull(results.get(one));
  }

  private boolean attempt(SiteLife one, Runnable action) {
    try {
      action.run();
      return true;
    } catch (RuntimeException e) {
      fail(one, e);
      return false;
    }
  }

  /** Ends all lives, because a step of the sites has failed. */
  void failAll(RuntimeException cause) {
    lives.forEach(one -> fail(one, cause));
  }

  private void fail(SiteLife one, RuntimeException cause) {
    lives.remove(one);
    listener.accept(one.failure(step, cause));
  }

  @Override
  public void close() {
    try (bucket) {
      both().forEach(Site::close);
    }
  }
}
