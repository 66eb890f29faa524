import java.io.FileReader;
import java.io.Reader;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import javax.management.ObjectName;
import kafkatrial.Image;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Runs an ensemble and a client in one JVM, without Kafka. The settings are in ROUND/SERVER/server.properties. */
public final class EnsembleWarmUp {
  private static final int ROUNDS = 3, STEPS = 40;
  private static final long STEP_MILLIS = 100, STOP_MILLIS = 30_000;
  private static final String[] CALLS = {"create /q x 0", "create /q/i x 3", "exists /a - 1", "create /a x 2", "getData /a - 1",
      "getChildren / - 1", "setData /a y 0", "sync / - 0", "multi - - 0 check /a - 1 setData /q z -1 create /b x 0",
      "multi - - 0 check /a - 7", "multi - - 0 delete /b - -1", "delete /a - -1", "getData /a - 0", "exists /c - 1"};

  private EnsembleWarmUp() {}

  /** The arguments are the connect string, and the IDs of the servers. */
  public static void main(String[] arguments) throws Exception {
    preloadClasses();
    for (int round = 0; round < ROUNDS; round++) {
      if (round == 0) Image.stopProfiling();
      if (round == ROUNDS - 1) Image.stopCompiling();
      Watches.run();
      List<Peer> peers = new ArrayList<>();
      for (int i = 1; i < arguments.length; i++) peers.add(new Peer(round + "/" + arguments[i] + "/server.properties"));
      exercise(peers, new ZnodeDriver(arguments[0], line -> {}));
      cleanUp();
      Image.reportProgress(100 * (round + 1) / ROUNDS);
    }
    Image.onRestore(EnsembleWarmUp::applySnapCount);
  }

  private static void exercise(List<Peer> peers, ZnodeDriver driver) throws Exception {
    for (Peer peer : peers) peer.start();
    for (Peer peer : peers) {
      driver.run("0 open - - 4000");
      for (int step = 0; step < STEPS; step++) {
        Thread.sleep(STEP_MILLIS);
        if (step % 4 == 0) for (String call : CALLS) driver.run("0 " + call);
        if (step == STEPS / 3) peer.stop();
        if (step == 2 * STEPS / 3) peer.start();
      }
      driver.run("0 close - - 0");
    }
    for (Peer peer : peers) peer.stop();
  }

  private static void preloadClasses() throws Exception {
    for (String jar : System.getProperty("java.class.path").split(":")) {
      if (!jar.matches(".*/zookeeper[^/]*")) continue;
      try (JarFile file = new JarFile(jar)) {
        for (JarEntry entry : Collections.list(file.entries())) {
          try {
            Class.forName(entry.getName().replace(".class", "").replace('/', '.'), false, Peer.class.getClassLoader());
          } catch (LinkageError | ClassNotFoundException e) {
            // It is no class, or needs an optional dependency.
          }
        }
      }
    }
  }

  /** A server leaks threads and beans when it shuts down. */
  private static void cleanUp() throws Exception {
    List<Thread> threads = new ArrayList<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread -> thread.isDaemon() || thread == Thread.currentThread() || thread.getName().equals("main"));
    threads.sort(Comparator.comparing(Thread::getName));
    for (Thread thread : threads) {
      thread.interrupt();
      thread.join(STOP_MILLIS);
      if (thread.isAlive()) ThreadPools.shutDown(threads, thread);
    }
    var beans = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName name : beans.queryNames(new ObjectName("org.apache.ZooKeeperService:*"), null)) beans.unregisterMBean(name);
  }

  /** ZooKeeper copies this setting into a static field, so the image has the warm-up's value. */
  private static void applySnapCount(List<String> command) throws Exception {
    if (!command.contains(QuorumPeerMain.class.getName())) return;
    Properties settings = new Properties();
    try (Reader file = new FileReader(command.get(command.size() - 1))) {
      settings.load(file);
    }
    SyncRequestProcessor.setSnapCount(Integer.parseInt(settings.getProperty("snapCount")));
  }

  private static final class Peer extends QuorumPeerMain {
    private final String file;
    private Thread thread;

    Peer(String file) { this.file = file; }

    void start() {
      thread = new Thread(() -> {
        try {
          initializeAndRun(new String[] {file});
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      });
      thread.start();
    }

    void stop() throws InterruptedException {
      quorumPeer.shutdown();
      thread.join();
    }
  }
}
