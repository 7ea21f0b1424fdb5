package io.sampo.contract;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Discovers a server's services through gRPC reflection, using one stream per request. */
public final class ReflectedServices {
  private static final long DEADLINE_SECONDS = 30;

  private final Channel channel;
  private final Map<String, FileDescriptor> files = new HashMap<>();

  public ReflectedServices(Channel channel) {
    this.channel = channel;
  }

  /** Returns the services by fully qualified name. */
  public Map<String, ServiceDescriptor> all() {
    var services = new LinkedHashMap<String, ServiceDescriptor>();
    var list = ask(ServerReflectionRequest.newBuilder().setListServices("*").build());
    for (var service : list.getListServicesResponse().getServiceList()) {
      var name = service.getName();
      var file =
          file(ask(ServerReflectionRequest.newBuilder().setFileContainingSymbol(name).build()));
      services.put(name, file.findServiceByName(name.substring(name.lastIndexOf('.') + 1)));
    }
    return services;
  }

  private FileDescriptor file(ServerReflectionResponse response) {
    try {
      ByteString bytes = response.getFileDescriptorResponse().getFileDescriptorProto(0);
      var proto = FileDescriptorProto.parseFrom(bytes);
      var known = files.get(proto.getName());
      if (known != null) {
        return known;
      }
      var dependencies =
          proto.getDependencyList().stream().map(this::named).toArray(FileDescriptor[]::new);
      var file = FileDescriptor.buildFrom(proto, dependencies);
      files.put(file.getName(), file);
      return file;
    } catch (InvalidProtocolBufferException | DescriptorValidationException e) {
      throw new IllegalStateException(e);
    }
  }

  private FileDescriptor named(String name) {
    var known = files.get(name);
    return known != null
        ? known
        : file(ask(ServerReflectionRequest.newBuilder().setFileByFilename(name).build()));
  }

  private ServerReflectionResponse ask(ServerReflectionRequest request) {
    var stub = ServerReflectionGrpc.newBlockingV2Stub(channel);
    var call = stub.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS).serverReflectionInfo();
    try {
      call.write(request);
      call.halfClose();
      return Objects.requireNonNull(call.read(), "no answer");
    } catch (InterruptedException | StatusException e) {
      throw new IllegalStateException(request.toString(), e);
    }
  }
}
