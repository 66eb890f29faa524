import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Makes the calls of the ZooKeeper workload with ZooKeeper's own client. ../../zookeeper/driver.ts sends one command
 * per line, and gets one JSON object for each callback.
 */
public final class ZnodeDriver {
  private final String servers;
  private final Consumer<String> out;
  private ZooKeeper client;

  ZnodeDriver(String servers, Consumer<String> out) {
    this.servers = servers;
    this.out = out;
  }

  /** The arguments are the connect string and the port of the commands. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (Socket socket = new Socket("localhost", Integer.parseInt(arguments[1]))) {
      PrintStream replies = new PrintStream(socket.getOutputStream(), true, UTF_8);
      ZnodeDriver driver = new ZnodeDriver(arguments[0], replies::println);
      BufferedReader commands = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (String line = commands.readLine(); line != null; line = commands.readLine()) driver.run(line);
    }
  }

  /** A command has an ID, and four words for each operation: its name, a path, data and a number. */
  void run(String command) throws IOException, InterruptedException {
    String[] words = command.split(" ");
    String id = words[0], path = words[2];
    byte[] data = words[3].getBytes(UTF_8);
    int number = Integer.parseInt(words[4]);
    Watcher watcher = number == 0 ? null : event -> {
      if (event.getType() != EventType.None) report(id, "\"event\":{\"type\":\"" + event.getType() + "\",\"path\":\"" + event.getPath() + "\"}");
    };
    AsyncCallback.VoidCallback plain = (code, at, context) -> reply(id, code, null, "");
    AsyncCallback.StatCallback withStat = (code, at, context, stat) -> reply(id, code, stat, "");
    switch (words[1]) {
      case "open" -> open(id, number);
      case "close" -> {
        client.close();
        report(id, "\"state\":\"Closed\"");
      }
      case "create" -> client.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.values()[number],
          (code, at, context, name) -> reply(id, code, null, list("created", name == null ? null : List.of(name))), null);
      case "delete" -> client.delete(path, number, plain, null);
      case "setData" -> client.setData(path, data, number, withStat, null);
      case "sync" -> client.sync(path, plain, null);
      case "exists" -> client.exists(path, watcher, withStat, null);
      case "getData" -> client.getData(path, watcher, (code, at, context, bytes, stat) ->
          reply(id, code, stat, bytes == null ? "" : ",\"data\":\"" + new String(bytes, UTF_8) + "\""), null);
      case "getChildren" -> client.getChildren(path, watcher, (code, at, context, names, stat) ->
          reply(id, code, stat, list("children", names)), null);
      case "multi" -> multi(id, words);
      default -> throw new IllegalArgumentException(command);
    }
  }

  private void open(String id, int timeoutMs) throws IOException {
    client = new ZooKeeper(servers, timeoutMs, event ->
        report(id, "\"state\":\"" + event.getState() + "\",\"session\":" + shortened(client.getSessionId())));
  }

  private void multi(String id, String[] words) {
    List<Op> parts = new ArrayList<>();
    for (int i = 5; i < words.length; i += 4) {
      String path = words[i + 1];
      byte[] data = words[i + 2].getBytes(UTF_8);
      int number = Integer.parseInt(words[i + 3]);
      parts.add(switch (words[i]) {
        case "create" -> Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.values()[number]);
        case "setData" -> Op.setData(path, data, number);
        case "delete" -> Op.delete(path, number);
        default -> Op.check(path, number);
      });
    }
    client.multi(parts, (code, at, context, results) -> {
      List<String> created = new ArrayList<>();
      for (OpResult result : results == null ? List.<OpResult>of() : results) {
        if (result instanceof OpResult.CreateResult create) created.add(create.getPath());
      }
      reply(id, code, null, list("created", created));
    }, null);
  }

  private void reply(String id, int code, Stat stat, String fields) {
    String ofStat = stat == null ? "" : ",\"stat\":{\"czxid\":" + stat.getCzxid() + ",\"mzxid\":" + stat.getMzxid()
        + ",\"pzxid\":" + stat.getPzxid() + ",\"version\":" + stat.getVersion()
        + ",\"ephemeralOwner\":" + shortened(stat.getEphemeralOwner()) + "}";
    report(id, "\"reply\":{\"code\":" + code + ofStat + fields + "}");
  }

  private void report(String id, String fields) { out.accept("{\"id\":" + id + "," + fields + "}"); }

  private static String list(String field, List<String> items) {
    if (items == null) return "";
    return ",\"" + field + "\":[" + (items.isEmpty() ? "" : "\"" + String.join("\",\"", items) + "\"") + "]";
  }

  /** Drops the same bits of a session ID as ../../decode/zookeeper-log.ts does. */
  private static long shortened(long session) { return session >>> 56 << 48 | session & 0xffff_ffff_ffffL; }
}
