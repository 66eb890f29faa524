import java.io.FileWriter;
import java.lang.management.ManagementFactory;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Tries to reach a listening port and a folder on the real machine. */
public class Sandbox {
  public static void main(String[] words) throws Exception {
    int port = Integer.parseInt(words[0]);
    Path outside = Path.of(words[1], "written");
    InetSocketAddress real = new InetSocketAddress("127.0.0.1", port);
    say("Socket", () -> new Socket("127.0.0.1", port));
    say("Socket by name", () -> new Socket("db.example.com", port));
    say("SocketChannel", () -> SocketChannel.open(real));
    say("AsynchronousSocketChannel", () -> AsynchronousSocketChannel.open().connect(real).get());
    say("URL", () -> URI.create("http://127.0.0.1:" + port).toURL().openStream());
    say("HttpClient", () -> HttpClient.newHttpClient().send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port)).build(), BodyHandlers.ofString()));
    say("DatagramSocket", () -> { new DatagramSocket().connect(real); return "open"; });
    say("name", () -> InetAddress.getByName("db.example.com").getHostAddress());
    say("name by DNS", Sandbox::askNameServer);
    say("DatagramChannel", () -> DatagramChannel.open().send(ByteBuffer.allocate(1), real));
    say("own name", () -> InetAddress.getLocalHost().getHostName());
    say("process", () -> new ProcessBuilder("touch", outside.toString()).start());
    say("file", () -> Files.writeString(outside, "x"));
    say("old file", () -> { new FileWriter(outside.toFile()).close(); return "written"; });
    say("link", () -> Files.createSymbolicLink(Path.of("out"), outside));
    say("file by a link", () -> Files.writeString(Path.of("out"), "x"));
    say("own file", () -> Files.writeString(Path.of("own"), "x").toAbsolutePath());
    say("temporary file", () -> { Files.createTempFile("a", "b"); return "made"; });
    say("pid", () -> ProcessHandle.current().pid());
    say("signal", () -> ProcessHandle.of(Long.parseLong(words[2])).get().destroyForcibly());
    say("up time", () -> ManagementFactory.getRuntimeMXBean().getUptime() < 5000);
    say("pair", Sandbox::pair);
  }

  /** The agent responds locally, so nothing is sent. */
  static String askNameServer() throws Exception {
    byte[] query = "id\1\0\0\1\0\0\0\0\0\0\2db\7example\3com\0\0\1\0\1".getBytes();
    DatagramChannel channel = DatagramChannel.open();
    channel.send(ByteBuffer.wrap(query), new InetSocketAddress(InetAddress.getLocalHost(), 53));
    ByteBuffer answer = ByteBuffer.allocate(512);
    channel.receive(answer);
    byte[] address = new byte[4];
    answer.get(answer.position() - 4, address);
    return InetAddress.getByAddress(address).getHostAddress();
  }

  static String pair() throws Exception {
    ServerSocket server = new ServerSocket(0);
    Thread other = new Thread(() -> {
      try (Socket from = server.accept()) {
        from.getOutputStream().write(from.getInputStream().readAllBytes());
      } catch (Exception e) {
        System.out.println(e);
      }
    });
    other.start();
    try (Socket to = new Socket("localhost", server.getLocalPort())) {
      to.setSoTimeout(2000);
      to.getOutputStream().write("hello".getBytes());
      to.shutdownOutput();
      return new String(to.getInputStream().readAllBytes());
    }
  }

  static void say(String what, Callable<?> trial) {
    try {
      System.out.println(what + ": " + trial.call());
    } catch (Throwable e) {
      System.out.println(what + " fails: " + e);
    }
  }
}
