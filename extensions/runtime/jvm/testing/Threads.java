import java.io.Closeable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;

/** Runs contending threads of one kind, `platform` or `virtual`. */
public class Threads {
  static ThreadFactory factory;
  static ExecutorService pool;
  static int turn;

  interface Task {
    void run(int number) throws Exception;
  }

  public static void main(String[] words) throws Exception {
    factory = words[0].equals("virtual") ? virtual() : Thread::new;
    pool = Executors.newCachedThreadPool(factory);
    contend();
    handOver();
    System.out.println("pool: " + inThreads(200, number -> Thread.sleep(number)));
    InetAddress own = InetAddress.getLoopbackAddress();
    ServerSocketChannel channel = ServerSocketChannel.open().bind(new InetSocketAddress(own, 0));
    interrupt("channel", channel, channel::accept);
    ServerSocket socket = new ServerSocket(0, 1, own);
    interrupt("socket", socket, socket::accept);
    pool.shutdown();
  }

  /** By reflection, so that Java 17 compiles it. */
  static ThreadFactory virtual() throws Exception {
    Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
    return (ThreadFactory) Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
  }

  /** Returns the sum of their numbers. */
  static int inThreads(int count, Task task) throws Exception {
    List<Future<Integer>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      all.add(pool.submit(() -> {
        task.run(number);
        return number;
      }));
    }
    int sum = 0;
    for (Future<Integer> one : all) sum += one.get();
    return sum;
  }

  static void contend() throws Exception {
    StringBuilder order = new StringBuilder();
    long began = System.nanoTime();
    inThreads(10, number -> {
      for (int round = 0; round < 3; round++) {
        synchronized (order) {
          order.append(number);
          Thread.sleep(1000);
        }
        Thread.yield();
      }
    });
    System.out.println("order " + order);
    System.out.println("30 sleeps under one monitor: " + (System.nanoTime() - began) / 1_000_000_000 + " s");
  }

  static void handOver() throws Exception {
    Object baton = new Object();
    inThreads(10, number -> {
      synchronized (baton) {
        while (turn != number) baton.wait();
        turn++;
        baton.notifyAll();
      }
    });
    System.out.println("handed over: " + turn);
  }

  static void interrupt(String what, Closeable server, Callable<?> accept) throws Exception {
    Thread thread = factory.newThread(() -> {
      try {
        accept.call();
      } catch (Exception e) {
        System.out.println("interrupted " + what + ": " + e);
      }
    });
    thread.start();
    Thread.sleep(100);
    thread.interrupt();
    Thread.sleep(100);
    server.close();
    thread.join();
  }
}
