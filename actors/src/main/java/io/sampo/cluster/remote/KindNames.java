package io.sampo.cluster.remote;

import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.shard.Examples;
import java.util.Map;

/**
 * The wire names of the records that implement sealed interfaces. A name is unique within its
 * interface and never changes, even if the class is renamed.
 */
final class KindNames {
  private static final Map<Class<?>, String> NAMES =
      Map.ofEntries(
          Map.entry(ShardQuestion.Figures.class, "Figures"),
          Map.entry(ShardQuestion.HowVisible.class, "HowVisible"),
          Map.entry(ShardQuestion.Points.class, "Points"),
          Map.entry(ShardQuestion.Retrieve.class, "Retrieve"),
          Map.entry(ShardQuestion.Scroll.class, "Scroll"),
          Map.entry(ShardQuestion.Ordered.class, "Ordered"),
          Map.entry(ShardQuestion.Sample.class, "Sample"),
          Map.entry(ShardQuestion.ByExamples.class, "ByExamples"),
          Map.entry(ShardQuestion.Ranked.class, "Ranked"),
          Map.entry(ShardQuestion.Evaluate.class, "Evaluate"),
          Map.entry(ShardQuestion.Facet.class, "Facet"),
          Map.entry(ShardQuestion.Count.class, "Count"),
          Map.entry(ShardQuestion.Resolve.class, "Resolve"),
          Map.entry(ShardQuestion.States.class, "States"),
          Map.entry(ShardQuestion.DigestOfAll.class, "DigestOfAll"),
          Map.entry(ShardQuestion.Search.class, "Search"),
          Map.entry(ShardQuestion.Find.class, "Find"),
          Map.entry(ShardQuestion.Complete.class, "Complete"),
          Map.entry(ShardQuestion.Write.class, "Write"),
          Map.entry(ShardQuestion.Lacking.class, "Lacking"),
          Map.entry(ShardQuestion.Pull.class, "Pull"),
          Map.entry(ShardQuestion.PointCopy.class, "TakeOver"),
          Map.entry(ShardQuestion.PointJoin.class, "Join"),
          Map.entry(ShardQuestion.TakeFiles.class, "TakeFiles"),
          Map.entry(ShardQuestion.Freeze.class, "Freeze"),
          Map.entry(ShardQuestion.Release.class, "Release"),
          Map.entry(ShardQuestion.FilesHere.class, "FilesHere"),
          Map.entry(ShardQuestion.SendChosen.class, "SendChosen"),
          Map.entry(ShardQuestion.Merge.class, "Merge"),
          Map.entry(ShardQuestion.GivePoints.class, "GivePoints"),
          Map.entry(ShardQuestion.Clean.class, "Clean"),
          Map.entry(ShardQuestion.Metered.class, "Metered"),
          Map.entry(ShardQuestion.Know.class, "Know"),
          Map.entry(ShardQuestion.Hold.class, "Hold"),
          Map.entry(PayloadSelector.All.class, "All"),
          Map.entry(PayloadSelector.None.class, "None"),
          Map.entry(PayloadSelector.Include.class, "Include"),
          Map.entry(PayloadSelector.Exclude.class, "Exclude"),
          Map.entry(VectorSelector.All.class, "All"),
          Map.entry(VectorSelector.None.class, "None"),
          Map.entry(VectorSelector.Named.class, "Named"),
          Map.entry(Condition.Field.class, "Field"),
          Map.entry(Condition.IsEmpty.class, "IsEmpty"),
          Map.entry(Condition.IsNull.class, "IsNull"),
          Map.entry(Condition.HasId.class, "HasId"),
          Map.entry(Condition.HasVector.class, "HasVector"),
          Map.entry(Condition.Slice.class, "Slice"),
          Map.entry(Condition.HashIn.class, "HashIn"),
          Map.entry(Condition.Nested.class, "Nested"),
          Map.entry(Condition.Sub.class, "Sub"),
          Map.entry(Condition.Match.Keyword.class, "Keyword"),
          Map.entry(Condition.Match.Int.class, "Int"),
          Map.entry(Condition.Match.Bool.class, "Bool"),
          Map.entry(Condition.Match.Text.class, "Text"),
          Map.entry(Condition.Match.TextAny.class, "TextAny"),
          Map.entry(Condition.Match.Phrase.class, "Phrase"),
          Map.entry(Condition.Match.Prefix.class, "Prefix"),
          Map.entry(Condition.Match.Substring.class, "Substring"),
          Map.entry(Condition.Match.AnyKeyword.class, "AnyKeyword"),
          Map.entry(Condition.Match.AnyInt.class, "AnyInt"),
          Map.entry(Condition.Match.ExceptKeyword.class, "ExceptKeyword"),
          Map.entry(Condition.Match.ExceptInt.class, "ExceptInt"),
          Map.entry(OrderValue.Int.class, "Int"),
          Map.entry(OrderValue.Real.class, "Real"),
          Map.entry(VectorValue.Dense.class, "Dense"),
          Map.entry(VectorValue.Sparse.class, "Sparse"),
          Map.entry(VectorValue.Multi.class, "Multi"),
          Map.entry(Examples.BestScore.class, "BestScore"),
          Map.entry(Examples.SumScores.class, "SumScores"),
          Map.entry(Examples.Discover.class, "Discover"),
          Map.entry(Examples.Context.class, "Context"),
          Map.entry(Examples.Feedback.class, "Feedback"),
          Map.entry(Expression.Constant.class, "Constant"),
          Map.entry(Expression.Variable.class, "Variable"),
          Map.entry(Expression.Test.class, "Test"),
          Map.entry(Expression.GeoDistance.class, "GeoDistance"),
          Map.entry(Expression.Datetime.class, "Datetime"),
          Map.entry(Expression.DatetimeKey.class, "DatetimeKey"),
          Map.entry(Expression.Mult.class, "Mult"),
          Map.entry(Expression.Sum.class, "Sum"),
          Map.entry(Expression.Max.class, "Max"),
          Map.entry(Expression.Min.class, "Min"),
          Map.entry(Expression.Div.class, "Div"),
          Map.entry(Expression.Pow.class, "Pow"),
          Map.entry(Expression.Apply.class, "Apply"),
          Map.entry(Expression.Decay.class, "Decay"),
          Map.entry(FacetValue.Text.class, "Text"),
          Map.entry(FacetValue.Int.class, "Int"),
          Map.entry(FacetValue.Bool.class, "Bool"),
          Map.entry(ShardWrite.Points.class, "Points"),
          Map.entry(ShardWrite.Schema.class, "Schema"),
          Map.entry(ShardWrite.Moved.class, "Moved"),
          Map.entry(UpdateRequest.Upsert.class, "Upsert"),
          Map.entry(UpdateRequest.Delete.class, "Delete"),
          Map.entry(UpdateRequest.UpdateVectors.class, "UpdateVectors"),
          Map.entry(UpdateRequest.DeleteVectors.class, "DeleteVectors"),
          Map.entry(UpdateRequest.SetPayload.class, "SetPayload"),
          Map.entry(UpdateRequest.OverwritePayload.class, "OverwritePayload"),
          Map.entry(UpdateRequest.DeletePayload.class, "DeletePayload"),
          Map.entry(UpdateRequest.ClearPayload.class, "ClearPayload"),
          Map.entry(PointSelector.Ids.class, "Ids"),
          Map.entry(PointSelector.Matching.class, "Matching"),
          Map.entry(UpdateOperation.Upsert.class, "Upsert"),
          Map.entry(UpdateOperation.DeletePoints.class, "DeletePoints"),
          Map.entry(UpdateOperation.UpdateVectors.class, "UpdateVectors"),
          Map.entry(UpdateOperation.DeleteVectors.class, "DeleteVectors"),
          Map.entry(UpdateOperation.SetPayload.class, "SetPayload"),
          Map.entry(UpdateOperation.OverwritePayload.class, "OverwritePayload"),
          Map.entry(UpdateOperation.DeletePayload.class, "DeletePayload"),
          Map.entry(UpdateOperation.PutPayloadKeys.class, "PutPayloadKeys"),
          Map.entry(UpdateOperation.ClearPayload.class, "ClearPayload"),
          Map.entry(UpdateOperation.CreateFieldIndex.class, "CreateFieldIndex"),
          Map.entry(UpdateOperation.DeleteFieldIndex.class, "DeleteFieldIndex"),
          Map.entry(UpdateOperation.CreateVectorName.class, "CreateVectorName"),
          Map.entry(UpdateOperation.DeleteVectorName.class, "DeleteVectorName"),
          Map.entry(UpdateOperation.MergePoints.class, "MergePoints"),
          Map.entry(UpdateOperation.Reset.class, "Reset"),
          Map.entry(NewVector.Dense.class, "Dense"),
          Map.entry(NewVector.Sparse.class, "Sparse"),
          Map.entry(ShardAnswer.Refused.class, "Refused"),
          Map.entry(ShardAnswer.Figured.class, "Figured"),
          Map.entry(ShardAnswer.Visible.class, "Visible"),
          Map.entry(ShardAnswer.Amount.class, "Amount"),
          Map.entry(ShardAnswer.Records.class, "Records"),
          Map.entry(ShardAnswer.Ids.class, "Ids"),
          Map.entry(ShardAnswer.States.class, "States"),
          Map.entry(ShardAnswer.Digested.class, "Digested"),
          Map.entry(ShardAnswer.Hits.class, "Hits"),
          Map.entry(ShardAnswer.Facets.class, "Facets"),
          Map.entry(ShardAnswer.Updated.class, "Updated"),
          Map.entry(ShardAnswer.Moved.class, "Moved"),
          Map.entry(ShardAnswer.Metered.class, "Metered"),
          Map.entry(ShardAnswer.Offered.class, "Offered"),
          Map.entry(ShardAnswer.Reached.class, "Reached"),
          Map.entry(ShardAnswer.Held.class, "Held"),
          Map.entry(ShardAnswer.Frozen.class, "Frozen"),
          Map.entry(ShardAnswer.Come.class, "Come"));

  private KindNames() {}

  /**
   * Returns the wire name of a record.
   *
   * @throws IllegalStateException if it has none
   */
  static String of(Class<?> kind) {
    var name = NAMES.get(kind);
    if (name == null) {
      throw new IllegalStateException(kind + " has no name to travel by");
    }
    return name;
  }
}
