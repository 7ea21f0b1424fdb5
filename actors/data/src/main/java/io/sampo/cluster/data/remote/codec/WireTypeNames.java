package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.RecommendQueryVectors;
import java.util.Map;

/**
 * The wire names of the records that implement sealed interfaces. A name is unique within its
 * interface and never changes, even if the class is renamed.
 */
public final class WireTypeNames {
  private static final Map<Class<?>, String> NAMES =
      Map.ofEntries(
          Map.entry(ReadRequest.GetStats.class, "Figures"),
          Map.entry(ReadRequest.GetVisibility.class, "HowVisible"),
          Map.entry(ReadRequest.Retrieve.class, "Retrieve"),
          Map.entry(ReadRequest.Scroll.class, "Scroll"),
          Map.entry(ReadRequest.Ordered.class, "Ordered"),
          Map.entry(ReadRequest.Sample.class, "Sample"),
          Map.entry(ReadRequest.ByExamples.class, "ByExamples"),
          Map.entry(ReadRequest.Ranked.class, "Ranked"),
          Map.entry(ReadRequest.Evaluate.class, "Evaluate"),
          Map.entry(ReadRequest.Facet.class, "Facet"),
          Map.entry(ReadRequest.Count.class, "Count"),
          Map.entry(ReadRequest.StatesAmong.class, "StatesAmong"),
          Map.entry(ReadRequest.Matching.class, "Resolve"),
          Map.entry(ReadRequest.States.class, "States"),
          Map.entry(ReadRequest.GetDigest.class, "DigestOfAll"),
          Map.entry(ReadRequest.Search.class, "Search"),
          Map.entry(ReadRequest.Find.class, "Find"),
          Map.entry(ReadRequest.Complete.class, "Complete"),
          Map.entry(ReplicationRequest.Write.class, "Write"),
          Map.entry(ReplicationRequest.ReadWal.class, "Lacking"),
          Map.entry(ReplicationRequest.Pull.class, "Pull"),
          Map.entry(ReplicationRequest.PointCopy.class, "TakeOver"),
          Map.entry(ReplicationRequest.PointJoin.class, "Join"),
          Map.entry(TransferRequest.TakeFiles.class, "TakeFiles"),
          Map.entry(TransferRequest.Freeze.class, "Freeze"),
          Map.entry(TransferRequest.Release.class, "Release"),
          Map.entry(TransferRequest.GetProgress.class, "FilesHere"),
          Map.entry(TransferRequest.SendChosen.class, "SendChosen"),
          Map.entry(TransferRequest.Merge.class, "Merge"),
          Map.entry(TransferRequest.GivePoints.class, "GivePoints"),
          Map.entry(TransferRequest.Clean.class, "Clean"),
          Map.entry(ReadRequest.Metered.class, "Metered"),
          Map.entry(ReplicationRequest.AwaitCatalog.class, "Know"),
          Map.entry(ReplicationRequest.GetVersions.class, "Hold"),
          Map.entry(ReplicationRequest.GetSchemaProgress.class, "GetSchemaProgress"),
          Map.entry(ReplicationRequest.Fence.class, "Fence"),
          Map.entry(ReplicationRequest.Withdraw.class, "Withdraw"),
          Map.entry(ReplicationRequest.GetReceipts.class, "GetReceipts"),
          Map.entry(FeedRequest.GetHeads.class, "GetHeads"),
          Map.entry(FeedRequest.AwaitChange.class, "AwaitChange"),
          Map.entry(FeedRequest.AwaitCommitted.class, "AwaitCommitted"),
          Map.entry(FeedRequest.SearchHistory.class, "SearchHistory"),
          Map.entry(FeedRequest.ReadPoints.class, "ReadPoints"),
          Map.entry(FeedRequest.ReadStamps.class, "ReadFeedStamps"),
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
          Map.entry(RecommendQueryVectors.BestScore.class, "BestScore"),
          Map.entry(RecommendQueryVectors.SumScores.class, "SumScores"),
          Map.entry(RecommendQueryVectors.Discover.class, "Discover"),
          Map.entry(RecommendQueryVectors.Context.class, "Context"),
          Map.entry(RecommendQueryVectors.Feedback.class, "Feedback"),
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
          Map.entry(ShardWriteRequest.Points.class, "Points"),
          Map.entry(ShardWriteRequest.Moved.class, "Moved"),
          Map.entry(ShardWriteRequest.Mirrored.class, "Mirrored"),
          Map.entry(ShardWriteRequest.Receipts.class, "Receipts"),
          Map.entry(ShardWriteRequest.Barrier.class, "Barrier"),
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
          Map.entry(ShardResponse.Rejected.class, "Refused"),
          Map.entry(ShardResponse.Stats.class, "Figured"),
          Map.entry(ShardResponse.Visible.class, "Visible"),
          Map.entry(ShardResponse.Amount.class, "Amount"),
          Map.entry(ShardResponse.Records.class, "Records"),
          Map.entry(ShardResponse.Ids.class, "Ids"),
          Map.entry(ShardResponse.States.class, "States"),
          Map.entry(ShardResponse.Digested.class, "Digested"),
          Map.entry(ShardResponse.Hits.class, "Hits"),
          Map.entry(ShardResponse.Facets.class, "Facets"),
          Map.entry(ShardResponse.Updated.class, "Updated"),
          Map.entry(ShardResponse.Moved.class, "Moved"),
          Map.entry(ShardResponse.ViewLost.class, "ViewLost"),
          Map.entry(ShardResponse.Metered.class, "Metered"),
          Map.entry(ShardResponse.WalDelta.class, "Offered"),
          Map.entry(ShardResponse.Flag.class, "Reached"),
          Map.entry(ShardResponse.Versions.class, "Held"),
          Map.entry(ShardResponse.Receipts.class, "Receipts"),
          Map.entry(ShardResponse.Heads.class, "Heads"),
          Map.entry(ShardResponse.VersionedRecords.class, "VersionedRecords"),
          Map.entry(ShardResponse.Manifest.class, "Frozen"),
          Map.entry(ShardResponse.Downloaded.class, "Come"));

  private WireTypeNames() {}

  /** Returns a record's wire name, or throws {@link IllegalStateException} if it has none. */
  public static String of(Class<?> kind) {
    var name = NAMES.get(kind);
    if (name == null) {
      throw new IllegalStateException(kind + " has no wire name");
    }
    return name;
  }
}
