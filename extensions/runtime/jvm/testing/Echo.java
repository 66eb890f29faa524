import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An echo server, and a client that sends it a line every second. */
public class Echo {
  public static void main(String[] words) throws Exception {
    if (words[0].equals("serve")) serve();
    else ask(words[1]);
  }

  static void serve() throws Exception {
    Path lives = Path.of("lives");
    Files.writeString(lives, (Files.exists(lives) ? Files.readString(lives) : "") + "x");
    Selector selector = Selector.open();
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(7000)).configureBlocking(false);
    server.register(selector, SelectionKey.OP_ACCEPT);
    System.out.println("life " + Files.readString(lives).length());
    ByteBuffer buffer = ByteBuffer.allocate(1000);
    while (true) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.isAcceptable()) {
          server.accept().configureBlocking(false).register(selector, SelectionKey.OP_READ);
        } else {
          SocketChannel from = (SocketChannel) key.channel();
          if (from.read(buffer.clear()) < 0) from.close();
          else from.write(buffer.flip());
        }
      }
      selector.selectedKeys().clear();
    }
  }

  static void ask(String host) {
    ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    timer.scheduleAtFixedRate(() -> {
      try (SocketChannel to = SocketChannel.open(new InetSocketAddress(host, 7000))) {
        to.write(ByteBuffer.wrap(UUID.randomUUID().toString().getBytes()));
        ByteBuffer answer = ByteBuffer.allocate(100);
        to.read(answer);
        System.out.println(System.currentTimeMillis() + " " + new String(answer.array(), 0, answer.position()));
      } catch (Exception e) {
        System.out.println(System.currentTimeMillis() + " " + e);
      }
    }, 1, 1, TimeUnit.SECONDS);
  }
}
