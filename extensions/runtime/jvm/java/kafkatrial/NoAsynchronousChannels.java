package kafkatrial;

import java.io.IOException;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;

/** Rejects asynchronous channels, which trials do not support. */
public final class NoAsynchronousChannels extends AsynchronousChannelProvider {
  private static IOException none() { return new IOException("a trial has no asynchronous channels (NIO.2): use NIO"); }

  @Override public AsynchronousChannelGroup openAsynchronousChannelGroup(int threads, ThreadFactory factory) throws IOException {
    throw none();
  }
  @Override public AsynchronousChannelGroup openAsynchronousChannelGroup(ExecutorService executor, int size) throws IOException {
    throw none();
  }
  @Override public AsynchronousServerSocketChannel openAsynchronousServerSocketChannel(AsynchronousChannelGroup group)
      throws IOException {
    throw none();
  }
  @Override public AsynchronousSocketChannel openAsynchronousSocketChannel(AsynchronousChannelGroup group) throws IOException {
    throw none();
  }
}
