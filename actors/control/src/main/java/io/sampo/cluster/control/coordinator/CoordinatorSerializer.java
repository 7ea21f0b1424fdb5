package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCodec;
import java.io.NotSerializableException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializes the messages to and from the coordinator as JSON, with one manifest per type. */
public final class CoordinatorSerializer extends SerializerWithStringManifest {
  private static final int IDENTIFIER = 7_302;
  private static final String EXECUTE = "x2";
  private static final String RESPONSE = "a1";
  private static final String WAKE = "w1";

  private final ActorRefResolver refs;

  private record WireExecute(CoordinatorRequest request, String replyTo) {}

  private record WakeForm(long catalogIndex, String replyTo) {}

  /** Creates the serializer; Pekko calls this by reflection. */
  public CoordinatorSerializer(ExtendedActorSystem system) {
    refs = ActorRefResolver.get(Adapter.toTyped(system));
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return switch (message) {
      case Coordinator.Response _ -> RESPONSE;
      case CollectionSupervisor.Command.Wake _ -> WAKE;
      default -> EXECUTE;
    };
  }

  @Override
  public byte[] toBinary(Object message) {
    var form =
        switch (message) {
          case Coordinator.Command.Execute(var request, var replyTo) ->
              new WireExecute(request, refs.toSerializationFormat(replyTo));
          case CollectionSupervisor.Command.Wake(var index, var replyTo) ->
              new WakeForm(index, refs.toSerializationFormat(replyTo));
          default -> message;
        };
    return CatalogCodec.write(form, form.getClass());
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return switch (manifest) {
      case RESPONSE -> CatalogCodec.read(bytes, Coordinator.Response.class);
      case EXECUTE -> {
        var form = CatalogCodec.read(bytes, WireExecute.class);
        yield new Coordinator.Command.Execute(form.request(), refs.resolveActorRef(form.replyTo()));
      }
      case WAKE -> {
        var form = CatalogCodec.read(bytes, WakeForm.class);
        yield new CollectionSupervisor.Command.Wake(
            form.catalogIndex(), refs.resolveActorRef(form.replyTo()));
      }
      default -> throw new NotSerializableException("unknown message " + manifest);
    };
  }
}
