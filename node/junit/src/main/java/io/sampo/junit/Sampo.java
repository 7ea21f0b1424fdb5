package io.sampo.junit;

import io.sampo.junit.process.ServerProcess;
import java.lang.reflect.Constructor;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * A Sampo node or cluster for tests, in child processes that end with this JVM.
 *
 * <pre>{@code @RegisterExtension static final Sampo sampo = Sampo.node();}</pre>
 *
 * <p>The servers start when they are first needed, so a static initializer may ask for an address.
 * A start that fails throws an {@link IllegalStateException} with the server's log. Each {@code
 * with} method returns a new instance. Tests that share servers must not run concurrently.
 *
 * @see WithSampo
 */
public final class Sampo
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        InvocationInterceptor {
  /** Which tests share the servers. */
  public enum Scope {
    /** All classes of this JVM that ask for the same options. This is the default. */
    RUN,
    /** One class, with its nested classes. The servers end after its last test. */
    CLASS
  }

  /** When the extension calls {@link #reset}. */
  public enum Reset {
    /** Before each class and each test. This is the default. */
    EACH_TEST,
    /** Before each class, so that its tests see what {@code @BeforeAll} has stored. */
    EACH_CLASS,
    /** Never, which suits an application that creates its collections once. */
    NEVER
  }

  /** The servers of {@link Scope#RUN}. Their guards end them with this JVM. */
  private static final Map<ServerOptions, PeerGroup> SHARED = new ConcurrentHashMap<>();

  private final ServerOptions options;

  /** The ids of the classes and tests that are running with this instance. */
  private final Set<String> users = new HashSet<>();

  private @Nullable PeerGroup group;

  /** The instance of a test class whose constructor has had the reset that comes next. */
  private @Nullable Object prepared;

  private Sampo(ServerOptions options) {
    this.options = options;
  }

  /** Returns a single node. */
  public static Sampo node() {
    return cluster(1);
  }

  /** Returns a cluster of up to five peers. One peer is a single node. */
  public static Sampo cluster(int peers) {
    var variables = Map.of(ServerProcess.variable("storage.keep_deleted_sec"), "0");
    return new Sampo(new ServerOptions(peers, variables, "", Scope.RUN, Reset.EACH_TEST));
  }

  /**
   * Sets a configuration key, such as {@code service.api_key}, on all peers.
   *
   * @throws IllegalArgumentException for hosts, ports, paths and TLS, which the extension chooses
   */
  public Sampo withSetting(String key, String value) {
    return new Sampo(options.withSetting(key, value));
  }

  /** Sets options of the servers' JVMs, separated by spaces, such as {@code -Xmx512m}. */
  public Sampo withJavaOptions(String javaOptions) {
    return with(javaOptions, options.scope(), options.reset());
  }

  /** Sets which tests share the servers. */
  public Sampo withScope(Scope scope) {
    return with(options.javaOptions(), scope, options.reset());
  }

  /** Sets when the servers are reset. */
  public Sampo withReset(Reset reset) {
    return with(options.javaOptions(), options.scope(), reset);
  }

  private Sampo with(String javaOptions, Scope scope, Reset reset) {
    return new Sampo(
        new ServerOptions(options.peers(), options.variables(), javaOptions, scope, reset));
  }

  /** Returns the address on which all peers listen, {@code 127.0.0.1}. */
  public String host() {
    return PeerProcess.HOST;
  }

  /** Returns the gRPC port of the first peer, which has no TLS. */
  public int grpcPort() {
    return peer(0).grpcPort();
  }

  /** Returns the base URI of the first peer's REST API, such as {@code http://127.0.0.1:12345}. */
  public URI restUri() {
    return peer(0).restUri();
  }

  /** Returns all peers, also those that are down. */
  public List<SampoPeer> peers() {
    return group().handles();
  }

  /**
   * Returns a peer by its number, which counts from 0.
   *
   * @throws IllegalArgumentException if there is no such peer
   */
  public SampoPeer peer(int number) {
    var peers = peers();
    if (number < 0 || number >= peers.size()) {
      throw new IllegalArgumentException(
          "There is no peer " + number + ": the numbers are 0 to " + (peers.size() - 1));
    }
    return peers.get(number);
  }

  /**
   * Waits until the running peers agree on a Raft leader among them, and returns it.
   *
   * @throws IllegalStateException unless most peers are running
   */
  public SampoPeer leader() {
    return group().leader();
  }

  /**
   * Restarts killed peers and resumes paused ones. Then deletes all collections, aliases,
   * snapshots, backups, backup schedules, archives and keys of the cluster's metadata. After a test
   * that used snapshots, backups or archives, it restarts all peers on the same ports.
   */
  public void reset() {
    group().reset();
  }

  private synchronized PeerGroup group() {
    if (group == null) {
      group =
          options.scope() == Scope.RUN
              ? SHARED.computeIfAbsent(options, PeerGroup::start)
              : PeerGroup.start(options);
    }
    return group;
  }

  /** Resets before a constructor instead of after it, which would erase what it has stored. */
  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> call,
      ExtensionContext context)
      throws Throwable {
    // The first argument for a nested class is its outer instance.
    resetUnlessPrepared(call.getArguments().isEmpty() ? null : call.getArguments().get(0), true);
    var instance = invocation.proceed();
    synchronized (this) {
      prepared = instance;
    }
    return instance;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    enter(context, false);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enter(context, true);
  }

  private synchronized void enter(ExtensionContext context, boolean isTest) {
    resetUnlessPrepared(context.getTestInstance().orElse(null), isTest);
    users.add(context.getUniqueId());
  }

  @SuppressWarnings("ReferenceEquality") // instances of a test class may be equal
  private synchronized void resetUnlessPrepared(@Nullable Object instance, boolean isTest) {
    boolean isDue =
        users.isEmpty()
            ? options.reset() != Reset.NEVER
            : isTest && options.reset() == Reset.EACH_TEST;
    var started = group();
    if (isDue && (instance == null || instance != prepared)) {
      started.reset();
    }
    prepared = null;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    afterAll(context);
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    users.remove(context.getUniqueId());
    if (users.isEmpty() && options.scope() == Scope.CLASS && group != null) {
      group.close();
      group = null;
    }
  }
}
