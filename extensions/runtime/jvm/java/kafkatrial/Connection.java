package kafkatrial;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.spi.SelectorProvider;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A connection on the simulated network. */
final class Connection extends SocketChannel implements Network.Watched {
  private static final int FIRST_PORT = 30000;
  private static final int OVER = Machine.ENDED | Machine.FAILED;
  private static final int SILENT = Machine.ENDED | Machine.SILENT;

  /** True if this backs a `java.net.Socket`. */
  boolean isPlain;
  private int id;
  private boolean connected, inputOver, outputOver;
  private InetSocketAddress local, remote;
  private final Map<SocketOption<?>, Object> options = new HashMap<>();
  private final Socket socket = new Adaptor(this);

  Connection(SelectorProvider provider) { super(provider); }

  /** Creates an accepted connection. */
  Connection(SelectorProvider provider, int id, InetSocketAddress local) throws IOException {
    super(provider);
    this.id = id;
    this.local = local;
    remote = Network.peerOf(id);
    connected = true;
  }

  @Override public int id() { return id; }

  @Override public int ready() {
    int state = id == 0 ? 0 : Machine.state(id);
    if (!connected) return (state & (Machine.CONNECTED | OVER)) != 0 ? SelectionKey.OP_CONNECT : 0;
    return SelectionKey.OP_WRITE | ((state & (Machine.READABLE | OVER | SILENT)) != 0 ? SelectionKey.OP_READ : 0);
  }

  @Override public boolean connect(SocketAddress to) throws IOException {
    return connect((InetSocketAddress) to, 0);
  }

  /** A timeout of 0 means no limit. */
  boolean connect(InetSocketAddress to, int millis) throws IOException {
    if (!isOpen()) throw new ClosedChannelException();
    if (to.isUnresolved()) throw new UnresolvedAddressException();
    remote = to;
    id = Machine.connect(Network.textOf(to));
    return isBlocking() && finishConnect(millis);
  }

  @Override public boolean finishConnect() throws IOException { return finishConnect(0); }

  private boolean finishConnect(int millis) throws IOException {
    long until = untilOf(millis);
    while (!connected) {
      if (!isOpen()) throw new ClosedChannelException();
      int state = Machine.state(id);
      if ((state & OVER) != 0) {
        close();
        throw new ConnectException("Connection refused");
      }
      connected = (state & Machine.CONNECTED) != 0;
      if (connected || !isBlocking()) return connected;
      await(this, isPlain, until, "Connect timed out");
    }
    return true;
  }

  static long untilOf(int millis) { return millis == 0 ? -1 : System.nanoTime() + millis * 1_000_000L; }

  /**
   * Blocks until a network event or the deadline (-1 for none). An interrupt closes a channel, but
   * closes a plain socket only in a virtual thread.
   */
  static void await(Channel channel, boolean isPlain, long until, String late) throws IOException {
    long left = until < 0 ? -1 : until - System.nanoTime();
    if (until >= 0 && left <= 0) throw new SocketTimeoutException(late);
    Thread thread = Thread.currentThread();
    if (thread.isInterrupted() && (!isPlain || isVirtual(thread))) {
      channel.close();
      throw isPlain ? new SocketException("Closed by interrupt") : new ClosedByInterruptException();
    }
    boolean wasInterrupted = Thread.interrupted();
    Machine.await(left, 0);
    if (wasInterrupted) thread.interrupt();
    if (isPlain && !channel.isOpen()) throw new SocketException("Socket closed");
  }

  /** Java 17 has no Thread.isVirtual. */
  private static boolean isVirtual(Thread thread) {
    return thread.getClass().getName().equals("java.lang.ThreadBuilders$BoundVirtualThread");
  }

  @Override public int read(ByteBuffer into) throws IOException { return read(into, 0); }

  int read(ByteBuffer into, int millis) throws IOException {
    if (!connected) throw new NotYetConnectedException();
    if (!into.hasRemaining()) return 0;
    long until = untilOf(millis);
    for (;;) {
      if (!isOpen()) throw new ClosedChannelException();
      if (inputOver) return -1;
      int state = Machine.state(id);
      if ((state & Machine.READABLE) != 0) {
        byte[] some = new byte[Math.min(into.remaining(), 1 << 16)];
        int length = Machine.read(id, some, 0, some.length);
        into.put(some, 0, length);
        return length;
      }
      if ((state & Machine.FAILED) != 0) throw new SocketException("Connection reset");
      if ((state & SILENT) != 0) return -1;
      if (!isBlocking()) return 0;
      await(this, isPlain, until, "Read timed out");
    }
  }

  int available() { return inputOver ? 0 : Machine.available(id); }

  @Override public int write(ByteBuffer from) throws IOException {
    if (!isOpen()) throw new ClosedChannelException();
    if (!connected) throw new NotYetConnectedException();
    if (outputOver || (Machine.state(id) & OVER) != 0) throw new SocketException("Broken pipe");
    byte[] bytes = new byte[from.remaining()];
    from.get(bytes);
    if (bytes.length > 0) Machine.write(id, bytes, bytes.length);
    return bytes.length;
  }

  @Override public long read(ByteBuffer[] into, int at, int count) throws IOException {
    long sum = 0;
    for (int i = at; i < at + count; i++) {
      if (!into[i].hasRemaining()) continue;
      if (sum > 0 && ready() == SelectionKey.OP_WRITE) break;
      int some = read(into[i]);
      if (some < 0) return sum == 0 ? -1 : sum;
      sum += some;
      if (into[i].hasRemaining()) break;
    }
    return sum;
  }

  /** Gathers the buffers into one write, as the operating system would. */
  @Override public long write(ByteBuffer[] from, int at, int count) throws IOException {
    int sum = 0;
    for (int i = at; i < at + count; i++) sum += from[i].remaining();
    ByteBuffer all = ByteBuffer.allocate(sum);
    for (int i = at; i < at + count; i++) all.put(from[i]);
    all.flip();
    return write(all);
  }

  @Override protected void implCloseSelectableChannel() { if (id != 0) Machine.close(id); }
  @Override protected void implConfigureBlocking(boolean block) {}
  @Override public SocketChannel bind(SocketAddress local) { return this; }
  @Override public <T> SocketChannel setOption(SocketOption<T> name, T value) {
    options.put(name, value);
    return this;
  }
  @SuppressWarnings("unchecked") @Override public <T> T getOption(SocketOption<T> name) {
    Object value = options.get(name);
    if (value == null) value = name.type() == Boolean.class ? (Object) false : name.type() == Integer.class ? 65536 : null;
    return (T) value;
  }
  @Override public Set<SocketOption<?>> supportedOptions() { return Network.OPTIONS; }
  @Override public SocketChannel shutdownInput() {
    inputOver = true;
    return this;
  }
  @Override public SocketChannel shutdownOutput() {
    if (!outputOver) Machine.finish(id);
    outputOver = true;
    return this;
  }
  @Override public Socket socket() { return socket; }
  @Override public boolean isConnected() { return connected; }
  @Override public boolean isConnectionPending() { return id != 0 && !connected; }
  @Override public InetSocketAddress getRemoteAddress() { return remote; }
  @Override public InetSocketAddress getLocalAddress() {
    return local != null ? local : new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST_PORT + id);
  }

  /** The result of `socket()`, which provides only options and addresses. */
  private static final class Adaptor extends Socket {
    private final Connection channel;
    private int send = 65536, receive = 65536, timeout;
    private boolean alive, direct;

    Adaptor(Connection channel) {
      super();
      this.channel = channel;
    }

    @Override public void setKeepAlive(boolean on) { alive = on; }
    @Override public boolean getKeepAlive() { return alive; }
    @Override public void setTcpNoDelay(boolean on) { direct = on; }
    @Override public boolean getTcpNoDelay() { return direct; }
    @Override public void setSoLinger(boolean on, int linger) {}
    @Override public int getSoLinger() { return -1; }
    @Override public void setSoTimeout(int millis) { timeout = millis; }
    @Override public int getSoTimeout() { return timeout; }
    @Override public void setSendBufferSize(int size) { send = size; }
    @Override public int getSendBufferSize() { return send; }
    @Override public void setReceiveBufferSize(int size) { receive = size; }
    @Override public int getReceiveBufferSize() { return receive; }
    @Override public InetAddress getInetAddress() { return channel.remote == null ? null : channel.remote.getAddress(); }
    @Override public int getPort() { return channel.remote == null ? 0 : channel.remote.getPort(); }
    @Override public int getLocalPort() { return channel.getLocalAddress().getPort(); }
    @Override public InetAddress getLocalAddress() { return channel.getLocalAddress().getAddress(); }
    @Override public SocketAddress getRemoteSocketAddress() { return channel.remote; }
    @Override public SocketAddress getLocalSocketAddress() { return channel.getLocalAddress(); }
    @Override public SocketChannel getChannel() { return channel; }
    @Override public InputStream getInputStream() { return Channels.newInputStream(channel); }
    @Override public OutputStream getOutputStream() { return Channels.newOutputStream(channel); }
    @Override public boolean isConnected() { return channel.connected; }
    @Override public boolean isBound() { return channel.id != 0; }
    @Override public void close() throws IOException { channel.close(); }
    @Override public boolean isClosed() { return !channel.isOpen(); }
  }
}
