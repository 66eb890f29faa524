package kafkatrial;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetBoundException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A listening socket on the simulated network. */
final class Listener extends ServerSocketChannel implements Network.Watched {
  /** The next ephemeral port. */
  private static int nextPort = 40000;
  /** The ports in use. */
  private static final Set<Integer> PORTS = new HashSet<>();

  /** True if this backs a `java.net.ServerSocket`. */
  boolean isPlain;
  private int id;
  private InetSocketAddress local;
  private final Map<SocketOption<?>, Object> options = new HashMap<>();
  private final ServerSocket socket;

  Listener(SelectorProvider provider) throws IOException {
    super(provider);
    socket = new Adaptor(this);
  }

  @Override public int ready() { return id != 0 && Machine.isAcceptable(id) ? SelectionKey.OP_ACCEPT : 0; }
  @Override public int id() { return id; }

  @Override public ServerSocketChannel bind(SocketAddress to, int backlog) throws IOException {
    if (!isOpen()) throw new ClosedChannelException();
    InetSocketAddress wanted = to == null ? new InetSocketAddress(0) : (InetSocketAddress) to;
    local = wanted.getPort() != 0 ? wanted : new InetSocketAddress(wanted.getAddress(), nextPort++);
    if (!PORTS.add(local.getPort())) throw new BindException("Address already in use");
    id = Machine.listen(Network.textOf(local));
    return this;
  }

  @Override public SocketChannel accept() throws IOException { return accept(0); }

  /** A timeout of 0 means no limit. */
  Connection accept(int millis) throws IOException {
    if (id == 0) throw new NotYetBoundException();
    long until = Connection.untilOf(millis);
    for (;;) {
      if (!isOpen()) throw new ClosedChannelException();
      int one = Machine.accept(id);
      if (one != 0) return new Connection(provider(), one, local);
      if (!isBlocking()) return null;
      Connection.await(this, isPlain, until, "Accept timed out");
    }
  }

  @Override public ServerSocket socket() { return socket; }
  @Override public InetSocketAddress getLocalAddress() { return local; }
  @Override public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
    options.put(name, value);
    return this;
  }
  @SuppressWarnings("unchecked") @Override public <T> T getOption(SocketOption<T> name) { return (T) options.get(name); }
  @Override public Set<SocketOption<?>> supportedOptions() { return Network.OPTIONS; }
  @Override protected void implCloseSelectableChannel() {
    if (id == 0) return;
    PORTS.remove(local.getPort());
    Machine.close(id);
  }
  @Override protected void implConfigureBlocking(boolean block) {}

  /** The result of `socket()`, which provides options, addresses and a blocking accept. */
  private static final class Adaptor extends ServerSocket {
    private final Listener listener;
    private int receive = 65536, timeout;

    Adaptor(Listener listener) throws IOException {
      super();
      this.listener = listener;
    }

    @Override public void bind(SocketAddress to) throws IOException { listener.bind(to, 50); }
    @Override public void bind(SocketAddress to, int backlog) throws IOException { listener.bind(to, backlog); }
    @Override public java.net.Socket accept() throws IOException { return listener.accept(timeout).socket(); }
    @Override public int getLocalPort() { return listener.local == null ? -1 : listener.local.getPort(); }
    @Override public InetAddress getInetAddress() { return listener.local == null ? null : listener.local.getAddress(); }
    @Override public SocketAddress getLocalSocketAddress() { return listener.local; }
    @Override public void setSoTimeout(int millis) { timeout = millis; }
    @Override public int getSoTimeout() { return timeout; }
    @Override public void setReceiveBufferSize(int size) { receive = size; }
    @Override public int getReceiveBufferSize() { return receive; }
    @Override public void setReuseAddress(boolean on) {}
    @Override public boolean getReuseAddress() { return true; }
    @Override public boolean isBound() { return listener.local != null; }
    @Override public boolean isClosed() { return !listener.isOpen(); }
    @Override public ServerSocketChannel getChannel() { return listener; }
    @Override public void close() throws IOException { listener.close(); }
  }
}
