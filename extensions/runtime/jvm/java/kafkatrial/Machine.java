package kafkatrial;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Connects this JVM to the simulation before the application runs, and declares the agent's native
 * methods.
 */
public final class Machine {
  /** Bits of {@link #state}. */
  static final int CONNECTED = 1, ENDED = 2, FAILED = 4, READABLE = 8, SILENT = 16;

  private Machine() {}

  static native void begin();
  static native long seed();
  static native void awaitTermination();
  /** Blocks until one of the selector's sockets has an event. Selector 0 matches any socket. */
  static native void await(long nanos, int selector);
  /** Charges the time of a system call. */
  static native void spend(long nanos);
  static native void print(int stream, byte[] text);

  /** Connects to "host port" and returns the socket's number. */
  static native int connect(byte[] address);
  static native int listen(byte[] address);
  static native int state(int socket);
  static native int read(int socket, byte[] into, int at, int most);
  static native int available(int socket);
  static native void write(int socket, byte[] from, int length);
  /** Half-closes the socket. */
  static native void finish(int socket);
  static native void close(int socket);
  /** Returns 0 if no connection is pending. */
  static native int accept(int listener);
  static native boolean isAcceptable(int listener);
  /** "address port" */
  static native String peer(int socket);
  static native void watch(int socket, int selector);

  /** Called by the agent. */
  static void prepare(String library) throws Exception {
    System.load(library);
    SeededRandomness.seed(seed());
    Names.read(Path.of("../hosts"));
    PlainSocket.install();
    System.setOut(new PrintStream(new Printed(1), true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(new Printed(2), true, StandardCharsets.UTF_8));
    System.setIn(new Silent());
    begin();
    Thread signals = new Thread(() -> {
      awaitTermination();
      System.exit(143);
    }, "SIGTERM");
    signals.setDaemon(true);
    signals.start();
  }

  /** A standard input that never has any data. */
  private static final class Silent extends InputStream {
    @Override public int read() {
      while (!Thread.currentThread().isInterrupted()) LockSupport.park(this);
      return -1;
    }
  }

  private static final class Printed extends OutputStream {
    private final int stream;

    Printed(int stream) { this.stream = stream; }

    @Override public void write(int b) { print(stream, new byte[] {(byte) b}); }
    @Override public void write(byte[] b, int at, int n) { print(stream, Arrays.copyOfRange(b, at, at + n)); }
  }
}
