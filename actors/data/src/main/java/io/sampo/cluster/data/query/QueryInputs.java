package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.ContextPair;
import io.sampo.cluster.api.points.Query.Feedback;
import io.sampo.cluster.api.points.VectorInput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lists and replaces the vector inputs of one query stage. */
public final class QueryInputs {
  private QueryInputs() {}

  public static List<VectorInput> of(@Nullable Query query) {
    var inputs = new ArrayList<VectorInput>();
    map(
        query,
        input -> {
          inputs.add(input);
          return input;
        });
    return inputs;
  }

  public static @Nullable Query map(@Nullable Query query, UnaryOperator<VectorInput> change) {
    return switch (query) {
      case null -> null;
      case Query.Nearest(var input, var mmr) -> new Query.Nearest(change.apply(input), mmr);
      case Query.Recommend(var positive, var negative, var strategy) ->
          new Query.Recommend(
              positive.stream().map(change).toList(),
              negative.stream().map(change).toList(),
              strategy);
      case Query.Discover(var target, var context) ->
          new Query.Discover(change.apply(target), map(context, change));
      case Query.Context(var pairs) -> new Query.Context(map(pairs, change));
      case Query.RelevanceFeedback(var target, var feedback, var a, var b, var c) ->
          new Query.RelevanceFeedback(
              change.apply(target),
              feedback.stream()
                  .map(item -> new Feedback(change.apply(item.example()), item.score()))
                  .toList(),
              a,
              b,
              c);
      case Query.Ordered _,
          Query.Fuse _,
          Query.Rrf _,
          Query.Dbsf _,
          Query.Formula _,
          Query.Text _,
          Query.Rerank _,
          Query.Sample _ ->
          query;
    };
  }

  private static List<ContextPair> map(List<ContextPair> pairs, UnaryOperator<VectorInput> change) {
    return pairs.stream()
        .map(pair -> new ContextPair(change.apply(pair.positive()), change.apply(pair.negative())))
        .toList();
  }
}
