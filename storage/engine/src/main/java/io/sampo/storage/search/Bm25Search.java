package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.field.TermPostings;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardTextSearchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Ranks points by BM25 on a text index, with statistics from all segments. If array elements are
 * separate documents, a point gets the score of its best element. Not thread-safe.
 */
final class Bm25Search {
  private static final int CHECK_EVERY = 1 << 10;

  private final List<SegmentView> views;
  private final ShardTextSearchRequest search;
  private final Deadline deadline;
  private final UsageCounter tally;

  /** Corpus statistics: documents, total tokens, and the document frequency of each query term. */
  private long texts;

  private long tokens;
  private long[] textsWith = {};
  private int steps;

  Bm25Search(
      List<SegmentView> views,
      ShardTextSearchRequest search,
      Deadline deadline,
      UsageCounter tally) {
    this.views = views;
    this.search = search;
    this.deadline = deadline;
    this.tally = tally;
  }

  /**
   * The postings of the query terms in one part of a segment's text index. {@code segment} is the
   * segment's position in the searched list.
   */
  private record Source(int segment, BaseOrDeltaPayloadIndex part, TermPostings postings) {}

  List<ScoredPoint> run() {
    var sources = new ArrayList<Source>();
    for (int i = 0; i < views.size(); i++) {
      for (var part :
          BaseOrDeltaPayloadIndex.forRead(views.get(i), search.field(), deadline, tally)) {
        sources.add(new Source(i, part, words(part)));
      }
    }
    for (var source : sources) {
      deadline.check();
      count(source.part(), source.postings());
    }
    var hits = new TopHits(views, search.limit(), Distance.DOT, 0, deadline.memory());
    for (var source : sources) {
      deadline.check();
      score(source, hits);
    }
    return hits.toPoints(search.scoreThreshold());
  }

  /** Returns the postings of the query terms. Rejects a field without a scoring text index. */
  private TermPostings words(BaseOrDeltaPayloadIndex part) {
    var ranked = part.indexes().ranked(search.field(), search.text());
    if (ranked != null) {
      return ranked;
    }
    var schema = part.indexes().schemas().get(search.field());
    var field = search.field().text();
    if (schema == null || schema.type() != FieldSchema.FieldType.TEXT) {
      throw rejected("BM25 requires a text index on field " + field + ", which has none");
    }
    throw rejected(
        "The text index on `" + field + "` does not score: set `scoring` on it to query it");
  }

  private static RejectedException rejected(String reason) {
    return RejectedException.badInput("Validation failed: " + reason);
  }

  private void checkTimeout() {
    if (++steps % CHECK_EVERY == 0) {
      deadline.check();
    }
  }

  private FilterMatchingRows matching(SegmentView view, Filter filter) {
    return new FilterMatchingRows(view, FilterPlan.of(filter, view, deadline), tally);
  }

  private void count(BaseOrDeltaPayloadIndex part, TermPostings rows) {
    IntPredicate corpus = matching(part.view(), search.corpus())::matches;
    int documents = rows.documents(part.bound());
    for (int document = 0; document < documents; document++) {
      checkTimeout();
      int length = rows.length(document);
      if (length > 0 && part.matches(rows.row(document), corpus)) {
        texts++;
        tokens += length;
      }
    }
    textsWith = textsWith.length == 0 ? new long[rows.words()] : textsWith;
    rows.forEach(
        documents,
        (document, times) -> {
          checkTimeout();
          if (part.matches(rows.row(document), corpus)) {
            for (int word = 0; word < times.length; word++) {
              textsWith[word] += times[word] > 0 ? 1 : 0;
            }
          }
        });
  }

  private void score(Source source, TopHits hits) {
    var part = source.part();
    var matching = matching(part.view(), search.filter());
    var rows = source.postings();
    var rarity = new double[textsWith.length];
    for (int word = 0; word < rarity.length; word++) {
      rarity[word] = Math.log((texts - textsWith[word] + 0.5) / (textsWith[word] + 0.5) + 1);
    }
    var best = new BestOfRow(source.segment(), matching, hits);
    rows.forEach(
        rows.documents(part.bound()),
        (document, times) -> {
          checkTimeout();
          double relative = texts == 0 ? 1 : rows.length(document) * (double) texts / tokens;
          double norm = search.k() * (1 - search.b() + search.b() * relative);
          double score = 0;
          for (int word = 0; word < times.length; word++) {
            if (times[word] > 0) { // avoids 0/0 when k is 0
              score += rarity[word] * times[word] * (search.k() + 1) / (times[word] + norm);
            }
          }
          best.add(part.row(rows.row(document)), (float) score);
        });
    best.end();
  }

  /**
   * Adds each row to the top hits once, with the best score among its documents. The documents of a
   * row must arrive consecutively.
   */
  private static final class BestOfRow {
    private final int segment;
    private final FilterMatchingRows matching;
    private final TopHits hits;
    private int row = -1;
    private float score;

    BestOfRow(int segment, FilterMatchingRows matching, TopHits hits) {
      this.segment = segment;
      this.matching = matching;
      this.hits = hits;
    }

    void add(int next, float its) {
      if (next == row) {
        score = Math.max(score, its);
        return;
      }
      end();
      row = next;
      score = its;
    }

    void end() {
      if (row >= 0 && !(score < hits.floor()) && matching.matches(row)) {
        hits.offer(score, segment, row);
      }
    }
  }
}
