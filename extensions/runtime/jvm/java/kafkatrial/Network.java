package kafkatrial;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** `java.nio.channels` on the simulated network; named by -Djava.nio.channels.spi.SelectorProvider. */
public final class Network extends SelectorProvider {
  static final Set<SocketOption<?>> OPTIONS = Set.of(
      StandardSocketOptions.TCP_NODELAY, StandardSocketOptions.SO_KEEPALIVE, StandardSocketOptions.SO_LINGER,
      StandardSocketOptions.SO_RCVBUF, StandardSocketOptions.SO_SNDBUF, StandardSocketOptions.SO_REUSEADDR);

  private final SelectorProvider real = sun.nio.ch.DefaultSelectorProvider.get();

  /** A channel that a selector can poll. */
  interface Watched {
    /** Operations as in {@link java.nio.channels.SelectionKey}. */
    int ready();
    /** The socket's number, or 0 if it has none yet. */
    int id();
    boolean isOpen();
  }

  @Override public DatagramChannel openDatagramChannel() { return new Datagrams(this); }
  @Override public DatagramChannel openDatagramChannel(ProtocolFamily family) { return new Datagrams(this); }
  @Override public Pipe openPipe() throws IOException { return real.openPipe(); }
  @Override public ServerSocketChannel openServerSocketChannel() throws IOException { return new Listener(this); }
  @Override public AbstractSelector openSelector() { return new SimulatedSelector(this); }
  @Override public SocketChannel openSocketChannel() { return new Connection(this); }

  static byte[] textOf(InetSocketAddress address) {
    return (Names.hostOf(address.getAddress()) + " " + address.getPort()).getBytes(StandardCharsets.UTF_8);
  }

  static InetSocketAddress peerOf(int socket) throws UnknownHostException {
    String[] words = Machine.peer(socket).split(" ");
    return new InetSocketAddress(InetAddress.getByName(words[0]), Integer.parseInt(words[1]));
  }
}
