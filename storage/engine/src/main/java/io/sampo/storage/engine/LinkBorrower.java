package io.sampo.storage.engine;

import io.sampo.storage.index.graph.BorrowedLinks;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.LinkLender.Inquiry;
import io.sampo.storage.shard.LinkLender.Page;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the links of another replica's graph for one merge, which saves most of its build.
///
/// ## Terms
///
/// - One replica of each shard *builds first*. The {@link LinkLender.Finder} knows which.
/// - The *lender* is the replica that is asked for links, and the *borrower* the one that asks.
/// - Two rows *match* if they have the same id and vector checksum. Segments need not be equal.
///
/// ## Steps
///
/// 1. Before a large build, the {@link LinkWait} asks the replica that builds first about a sample
///    of the points, and holds the merge back while that replica is about to link them.
/// 2. The merge copies its rows, and {@link #borrow} asks for the graph that has most of them.
/// 3. It reads that graph in {@link LinkPages} from the {@link LocalLinkLender}, and matches rows.
/// 4. The build treats it like the graph of a source segment: it repairs the links to rows without
///    a match, inserts the other rows, and checks the result.
///
/// ## Outcomes
///
/// | case | result |
/// |---|---|
/// | No other replica, a small build, or a graph per payload value | Built here, without asking |
/// | The lender is down, slow or of an earlier release, or has other settings | Built here |
/// | Too few rows match, or a page is gone or damaged | Built here |
/// | The check finds clearly less than the lender's did | Built again here |
///
/// ## Invariants
///
/// - Links are hints. No point comes from the lender, and no failure of it fails a merge.
/// - No write waits for a lender. With {@code prevent_unoptimized}, writes wait for builds, so step
///   1 is skipped.
/// - Two replicas never wait for each other, even if they disagree on which builds first: the
///   inquiry of a borrower that waits ends the lender's own wait.
/// - Step 1 holds no thread, and a lender needs no merge thread for step 3. So peers that lend
///   different shards to each other cannot block each other either.
/// - {@link BorrowingRules} bounds the time of steps 1 and 3, and the memory of step 3.
///
/// See `docs/contributing/protocols.md#borrowed-links`.
final class LinkBorrower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkBorrower.class);

  private static final int SAMPLE_SIZE = 64;

  /** Bounds the search for sampled rows if few rows have the vector. */
  private static final int MAX_PROBES = 64 * SAMPLE_SIZE;

  private static final double GOLDEN_RATIO = 0.6180339887;
  private static final long CANCEL_POLL_MILLIS = 50;

  private final LinkLender.Finder lenders;
  private final Segment output;
  private final VectorIndexPolicy indexing;
  private final MergeProgress progress;
  private final InstantSource clock;
  private final BooleanSupplier cancelled;
  private final List<BorrowedLinks> copies = new ArrayList<>();

  /** Prepares to borrow for a merge's output, which must be sealed and have its id index. */
  LinkBorrower(
      LinkLender.Finder lenders,
      Segment output,
      VectorIndexPolicy indexing,
      MergeProgress progress,
      InstantSource clock,
      BooleanSupplier cancelled) {
    this.lenders = lenders;
    this.output = output;
    this.indexing = indexing;
    this.progress = progress;
    this.clock = clock;
    this.cancelled = cancelled;
  }

  /** Returns the settings of a field's graph of all rows, the only kind that is borrowed. */
  static @Nullable GraphSettings borrowable(VectorIndexPolicy indexing, VectorField field) {
    var settings = indexing.graph(field);
    return settings == null || settings.group() != 0 ? null : settings;
  }

  /** Samples a segment's ids, as its share of a sample of {@code total} rows with the vector. */
  static List<String> sample(Segment segment, int slot, long total) {
    return IntStream.rangeClosed(1, MAX_PROBES)
        .map(i -> (int) (i * GOLDEN_RATIO % 1 * segment.rowCount()))
        .filter(row -> segment.rows().hasVector(row, slot))
        .limit((long) SAMPLE_SIZE * segment.vectors(slot).count() / total)
        .mapToObj(row -> segment.rows().id(row).toString())
        .toList();
  }

  static Inquiry inquiry(VectorField field, GraphSettings graph, List<String> ids, boolean waits) {
    return new Inquiry(field.name(), graph.m(), graph.ef(), graph.pointByPoint(), ids, waits);
  }

  /** Sends a request whose failure, even one before it is sent, shows only in the result. */
  static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
    return CompletableFuture.supplyAsync(request, Runnable::run).thenCompose(sent -> sent);
  }

  /** Returns true once a time limit has passed, or if the clock has stepped back. */
  static boolean isOver(Instant start, Duration limit, Instant now) {
    return now.isBefore(start) || now.isAfter(start.plus(limit));
  }

  /**
   * Returns another replica's graph of a field, if that saves work. It is valid until {@link
   * #close}.
   *
   * @param own the graphs of the merge's sources
   */
  Optional<SegmentMergeInputGraph> borrow(VectorField field, List<SegmentMergeInputGraph> own) {
    var settings = borrowable(indexing, field);
    var vectors = output.vectors(output.layout().slot(field));
    if (settings == null
        || indexing.indexingBytes() == 0
        || vectors.bytes() < indexing.indexingBytes()) {
      return Optional.empty();
    }
    int reusable =
        own.stream()
            .filter(graph -> graph.isWorthReusing(settings))
            .mapToInt(SegmentMergeInputGraph::count)
            .max()
            .orElse(0);
    if (vectors.count() - reusable < BorrowingRules.MIN_ROWS) {
      return Optional.empty();
    }
    try {
      return lenders.find().flatMap(choice -> fetch(choice.lender(), field, settings, reusable));
    } catch (IllegalArgumentException | LenderException e) {
      LOG.info("{} is indexed without borrowed links: {}", output.place().folder(), e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<SegmentMergeInputGraph> fetch(
      LinkLender lender, VectorField field, GraphSettings settings, int reusable) {
    int slot = output.layout().slot(field);
    int rows = output.vectors(slot).count();
    var start = clock.instant();
    var limit = BorrowingRules.maxFetch(rows);
    var inquiry = inquiry(field, settings, sample(output, slot, rows), false);
    var offer = await(send(() -> lender.ask(inquiry)), start, limit);
    if (!BorrowingRules.isWorthFetching(inquiry, offer, rows, reusable)) {
      return Optional.empty();
    }
    assert offer.rows() < 2L * rows : "the memory for borrowed links is not bounded";
    var place = output.place();
    var copy = new BorrowedLinks(place.disk(), place.file("borrowed"), settings, offer.rows());
    copies.add(copy);
    var reader = new LinkPages.Reader(output, slot, settings, copy, new BitSet());
    for (int first = 0; first < offer.rows(); ) {
      int end = LinkPages.end(settings, first, offer.rows());
      var page = new Page(field.name(), offer.segment(), first);
      reader.read(await(send(() -> lender.read(page)), start, limit), first, end);
      first = end;
    }
    var graph = copy.toInput(output.rowCount(), BorrowingRules.minRecall(offer));
    if (!BorrowingRules.isWorthUsing(copy.linked(), graph.count(), reusable)) {
      return Optional.empty();
    }
    progress.borrowed(start, graph.count(), rows);
    return Optional.of(graph);
  }

  private <T> T await(CompletableFuture<T> response, Instant start, Duration limit) {
    while (!isOver(start, limit, clock.instant())) {
      if (cancelled.getAsBoolean()) {
        throw new CancellationException("the merge was cancelled");
      }
      try {
        return response.get(CANCEL_POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // Look at the clock and the cancellation again.
      } catch (ExecutionException | CancellationException e) {
        throw new LenderException(String.valueOf(e.getMessage()), e);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException("the node is shutting down");
      }
    }
    throw new LenderException("the other replica is too slow", null);
  }

  @Override
  public void close() {
    copies.forEach(BorrowedLinks::close);
  }

  private static final class LenderException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LenderException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
