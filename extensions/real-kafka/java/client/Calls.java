import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;

/**
 * The protocol between a helper and the simulator, on a connection that faults do not affect. Each
 * request is a line of JSON, `{"id": 1, "op": ...}`, and each response is `{"id": 1, "value": ...}`
 * or `{"id": 1, "error": ...}`. Requests are handled concurrently.
 */
final class Calls {
  interface Handler {
    /** May return anything that Jackson can serialize. */
    Object handle(String op, JsonNode call) throws Exception;
  }

  static final ObjectMapper JSON = new ObjectMapper();

  private static final int CALLS_PORT = 1;

  private Calls() {}

  static void serve(Handler handler) {
    new Thread(() -> {
      try {
        read(handler, SocketChannel.open(new InetSocketAddress("localhost", CALLS_PORT)));
      } catch (IOException lost) {
        throw new UncheckedIOException(lost);
      }
    }, "calls").start();
  }

  /**
   * Uses a selector, because a thread that blocks in a read is woken by everything that its node
   * receives.
   */
  private static void read(Handler handler, SocketChannel channel) throws IOException {
    var workers = Executors.newCachedThreadPool();
    var selector = Selector.open();
    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    var line = new ByteArrayOutputStream();
    for (var bytes = ByteBuffer.allocate(8192); channel.read(bytes.clear()) >= 0; ) {
      for (bytes.flip(); bytes.hasRemaining(); ) {
        byte next = bytes.get();
        line.write(next);
        if (next != '\n') continue;
        JsonNode call = JSON.readTree(line.toByteArray());
        line.reset();
        workers.submit(() -> channel.write(StandardCharsets.UTF_8.encode(reply(handler, call))));
      }
      selector.select();
      selector.selectedKeys().clear();
    }
  }

  private static String reply(Handler handler, JsonNode call) {
    Map<String, Object> reply = new HashMap<>();
    reply.put("id", call.get("id").asInt());
    try {
      reply.put("value", handler.handle(call.get("op").asText(), call));
    } catch (Throwable error) {
      reply.put("error", String.valueOf(error.getCause() == null ? error : error.getCause()));
    }
    try {
      return JSON.writeValueAsString(reply);
    } catch (IOException error) {
      return "{\"id\":" + reply.get("id") + ",\"error\":\"cannot be written as JSON\"}";
    }
  }
}
