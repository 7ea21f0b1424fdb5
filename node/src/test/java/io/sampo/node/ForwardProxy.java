package io.sampo.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy that records requests, and connects every tunnel to one loopback port. */
final class ForwardProxy implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  private interface Task {
    void run() throws IOException;
  }

  ForwardProxy(int targetPort) throws IOException {
    start(() -> {
      while (!server.isClosed()) {
        var client = server.accept();
        sockets.add(client);
        start(() -> serve(client, targetPort));
      }
    });
  }

  String url() {
    return "http://me:p%40ss@127.0.0.1:" + server.getLocalPort();
  }

  /** Returns the request line and the headers of each connection. */
  List<String> requests() {
    return requests;
  }

  private void serve(Socket client, int targetPort) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = client.getInputStream().read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    requests.add(head.toString());
    try (client) {
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
      if (head.indexOf("CONNECT ") == 0) {
        var target = new Socket(server.getInetAddress(), targetPort);
        sockets.add(target);
        start(() -> client.getInputStream().transferTo(target.getOutputStream()));
        target.getInputStream().transferTo(client.getOutputStream());
      }
    }
  }

  private static void start(Task task) {
    Thread.startVirtualThread(() -> {
      try {
        task.run();
      } catch (IOException _) {
        // One side has closed its socket.
      }
    });
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (var socket : sockets) {
      socket.close();
    }
  }
}
