package kafkatrial;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.SelectionKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import sun.misc.Unsafe;

/** Minimal UDP support: DNS queries to any server are resolved immediately within this process. */
final class Datagrams extends DatagramChannel implements Network.Watched {
  private static final int OWN_PORT = 50000;

  private record Response(SocketAddress from, ByteBuffer bytes) {}

  private final Queue<Response> responses = new ArrayDeque<>();
  private final Adaptor socket = Adaptor.of(this);
  private SocketAddress local;

  Datagrams(SelectorProvider provider) { super(provider); }

  private static SocketException none() { return new SocketException("a trial has no UDP"); }

  @Override public int id() { return 0; }
  @Override public int ready() { return SelectionKey.OP_WRITE | (responses.isEmpty() ? 0 : SelectionKey.OP_READ); }

  @Override public int send(ByteBuffer from, SocketAddress to) throws IOException {
    if (((InetSocketAddress) to).getPort() != NameServer.PORT) throw none();
    byte[] query = new byte[from.remaining()];
    from.get(query);
    responses.add(new Response(to, NameServer.resolve(query)));
    return query.length;
  }

  @Override public SocketAddress receive(ByteBuffer into) throws IOException {
    Response response = responses.poll();
    if (response == null && isBlocking()) throw none();
    if (response == null) return null;
    into.put(response.bytes.limit(Math.min(response.bytes.limit(), into.remaining())));
    return response.from;
  }

  @Override public DatagramChannel bind(SocketAddress to) throws IOException {
    if (to != null && ((InetSocketAddress) to).getPort() != 0) throw none();
    local = new InetSocketAddress(InetAddress.getLoopbackAddress(), OWN_PORT);
    return this;
  }

  @Override public DatagramSocket socket() { return socket; }
  @Override public SocketAddress getLocalAddress() { return local; }
  @Override public SocketAddress getRemoteAddress() { return null; }
  @Override public boolean isConnected() { return false; }
  @Override public DatagramChannel connect(SocketAddress to) throws IOException { throw none(); }
  @Override public DatagramChannel disconnect() { return this; }
  @Override public int read(ByteBuffer into) throws IOException { throw none(); }
  @Override public long read(ByteBuffer[] into, int at, int count) throws IOException { throw none(); }
  @Override public int write(ByteBuffer from) throws IOException { throw none(); }
  @Override public long write(ByteBuffer[] from, int at, int count) throws IOException { throw none(); }
  @Override public MembershipKey join(InetAddress group, NetworkInterface at) throws IOException { throw none(); }
  @Override public MembershipKey join(InetAddress group, NetworkInterface at, InetAddress from) throws IOException {
    throw none();
  }
  @Override public <T> DatagramChannel setOption(SocketOption<T> name, T value) { return this; }
  @Override public <T> T getOption(SocketOption<T> name) throws IOException { throw none(); }
  @Override public Set<SocketOption<?>> supportedOptions() { return Set.of(); }
  @Override protected void implCloseSelectableChannel() {}
  @Override protected void implConfigureBlocking(boolean block) {}

  /** The result of `socket()`, which provides only options and addresses. */
  private static final class Adaptor extends DatagramSocket {
    private Datagrams channel;

    private Adaptor() throws SocketException {}

    /** Bypasses the constructor, which would open a real socket. */
    static Adaptor of(Datagrams channel) {
      try {
        Field unsafe = Unsafe.class.getDeclaredField("theUnsafe");
        unsafe.setAccessible(true);
        Adaptor made = (Adaptor) ((Unsafe) unsafe.get(null)).allocateInstance(Adaptor.class);
        made.channel = channel;
        return made;
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override public boolean isBound() { return channel.local != null; }
    @Override public boolean isClosed() { return !channel.isOpen(); }
    @Override public SocketAddress getLocalSocketAddress() { return channel.local; }
    @Override public SocketAddress getRemoteSocketAddress() { return null; }
    @Override public boolean getBroadcast() { return false; }
    @Override public void setReuseAddress(boolean on) {}
    @Override public void setSendBufferSize(int size) {}
    @Override public void setReceiveBufferSize(int size) {}
    @Override public void setSoTimeout(int millis) {}
  }
}
