package kafkatrial;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.spi.SelectorProvider;
import java.util.HashMap;
import java.util.Map;

/** `java.net.Socket` and `ServerSocket` on the simulated network. */
final class PlainSocket extends SocketImpl {
  private Connection connection;
  private Listener listener;
  private int timeout;
  private final Map<Integer, Object> options = new HashMap<>();

  @SuppressWarnings("deprecation")
  static void install() throws IOException {
    Socket.setSocketImplFactory(PlainSocket::new);
    ServerSocket.setSocketFactory(PlainSocket::new);
  }

  @Override protected void create(boolean stream) throws SocketException {
    if (!stream) throw new SocketException("a trial has no UDP");
  }

  @Override protected void connect(String host, int port) throws IOException {
    connect(new InetSocketAddress(host, port), 0);
  }
  @Override protected void connect(InetAddress to, int port) throws IOException {
    connect(new InetSocketAddress(to, port), 0);
  }

  @Override protected void connect(SocketAddress to, int millis) throws IOException {
    InetSocketAddress wanted = (InetSocketAddress) to;
    if (wanted.isUnresolved()) throw new UnknownHostException(wanted.getHostName());
    connection = new Connection(SelectorProvider.provider());
    connection.isPlain = true;
    connection.connect(wanted, millis);
    take(connection);
  }

  private void take(Connection one) {
    connection = one;
    one.isPlain = true;
    InetSocketAddress remote = one.getRemoteAddress();
    address = remote.getAddress();
    port = remote.getPort();
    localport = one.getLocalAddress().getPort();
  }

  @Override protected void bind(InetAddress host, int port) throws IOException {
    address = host;
    localport = port;
  }

  @Override protected void listen(int backlog) throws IOException {
    listener = new Listener(SelectorProvider.provider());
    listener.isPlain = true;
    listener.bind(new InetSocketAddress(address, localport), backlog);
    localport = listener.getLocalAddress().getPort();
  }

  @Override protected void accept(SocketImpl into) throws IOException {
    ((PlainSocket) into).take(listener.accept(timeout));
  }

  @Override protected InputStream getInputStream() {
    return new InputStream() {
      @Override public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 255;
      }
      @Override public int read(byte[] into, int at, int length) throws IOException {
        return length == 0 ? 0 : open().read(ByteBuffer.wrap(into, at, length), timeout);
      }
      @Override public int available() throws IOException { return PlainSocket.this.available(); }
      @Override public void close() throws IOException { PlainSocket.this.close(); }
    };
  }

  @Override protected OutputStream getOutputStream() {
    return new OutputStream() {
      @Override public void write(int b) throws IOException { write(new byte[] {(byte) b}, 0, 1); }
      @Override public void write(byte[] from, int at, int length) throws IOException {
        open().write(ByteBuffer.wrap(from, at, length));
      }
      @Override public void close() throws IOException { PlainSocket.this.close(); }
    };
  }

  private Connection open() throws SocketException {
    if (connection == null || !connection.isOpen()) throw new SocketException("Socket closed");
    return connection;
  }

  @Override protected int available() throws IOException { return open().available(); }

  @Override protected void close() throws IOException {
    if (connection != null) connection.close();
    if (listener != null) listener.close();
  }

  @Override protected void shutdownInput() throws IOException { open().shutdownInput(); }
  @Override protected void shutdownOutput() throws IOException { open().shutdownOutput(); }
  @Override protected boolean supportsUrgentData() { return false; }
  @Override protected void sendUrgentData(int data) throws IOException { throw new SocketException("no urgent data"); }

  @Override public void setOption(int name, Object value) {
    if (name == SocketOptions.SO_TIMEOUT) timeout = (Integer) value;
    else options.put(name, value);
  }

  @Override public Object getOption(int name) {
    return switch (name) {
      case SocketOptions.SO_TIMEOUT -> timeout;
      case SocketOptions.SO_BINDADDR -> InetAddress.getLoopbackAddress();
      case SocketOptions.SO_RCVBUF, SocketOptions.SO_SNDBUF -> options.getOrDefault(name, 65536);
      case SocketOptions.SO_LINGER -> options.getOrDefault(name, -1);
      case SocketOptions.IP_TOS -> options.getOrDefault(name, 0);
      default -> options.getOrDefault(name, false);
    };
  }
}
