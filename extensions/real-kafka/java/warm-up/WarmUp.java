import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import kafkatrial.Image;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * Runs whole clusters with their clients in one JVM, one after another. Only loaded classes and
 * compiled code should remain. ../../warm-image.ts writes each node's files to ROUND/MODE/NODE.
 */
public final class WarmUp {
  private static final String PRELOADED_JARS = "(kafka|scala-library|pcollections|metrics-core|zookeeper).*\\.jar";
  private static final String CLIENT_JARS = "kafka-(streams|tools-\\d|shell|examples).*";
  private static final String UNUSED_CLASSES = ".*(/shaded/|JsonConverter|scala/(jdk|sys)/|module-info).*";
  private static final String LOGGING = "log4j.configuration";

  /** The records per step in each round, and the percentage of the warm-up's time at the round's end. */
  private static final int[] RECORDS = {400, 80, 80}, DONE = {65, 93, 98};
  private static final int PRELOADED = 5;
  private static final long STOP_MILLIS = 30_000;

  /** The arguments are Kafka's major version, its setting for small segments, and the cluster classes to run. */
  public static void main(String[] arguments) throws Exception {
    int version = Integer.parseInt(arguments[0]);
    String segmentBytes = arguments[1];
    List<String> modes = List.of(arguments).subList(2, arguments.length);
    preloadClasses();
    registerSignalHandler();
    Image.reportProgress(PRELOADED);
    int done = PRELOADED;
    for (int round = 0; round < RECORDS.length; round++) {
      if (round == 1) Image.stopProfiling();
      if (round == 2) Image.stopCompiling();
      Watches.run();
      for (int i = 0; i < modes.size(); i++) {
        int share = (DONE[round] - done) / (modes.size() - i), from = done;
        Nodes nodes = (Nodes) Class.forName(modes.get(i)).getConstructor().newInstance();
        nodes.folder = round + "/" + modes.get(i);
        // The second mode shares most of its hot code with the first.
        int records = i == 0 ? RECORDS[round] : RECORDS[round] / 4;
        Load.run(nodes, version, segmentBytes, records, percent -> Image.reportProgress(from + share * percent / 100));
        stopLeakedThreads();
        forgetMetrics();
        done += share;
      }
    }
    String logging = System.getProperty(LOGGING);
    Image.onRestore(command -> {
      if (!logging.equals(System.getProperty(LOGGING))) reconfigureLogging(System.getProperty(LOGGING));
    });
  }

  /** A class that is loaded after a restore costs time in every process, and may invalidate compiled code. */
  private static void preloadClasses() throws Exception {
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator)) {
      String jarName = new File(jar).getName();
      if (!jarName.matches(PRELOADED_JARS) || jarName.matches(CLIENT_JARS)) continue;
      try (JarFile file = new JarFile(jar)) {
        for (JarEntry entry : Collections.list(file.entries())) {
          String name = entry.getName();
          if (name.endsWith(".class") && !name.matches(UNUSED_CLASSES)) preload(name);
        }
      }
      // End the turn, so that the agent's watchdog sees progress.
      Thread.sleep(1);
    }
  }

  private static void preload(String file) {
    String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
    try {
      Class.forName(name, false, WarmUp.class.getClassLoader());
    } catch (LinkageError | ClassNotFoundException e) {
      // The class needs an optional dependency.
    }
  }

  /** kafka.Kafka does this at every start, and generates a proxy class for it. */
  private static void registerSignalHandler() throws Exception {
    for (String owner : List.of("org.apache.kafka.common.utils.", "org.apache.kafka.common.utils.internals.")) {
      try {
        Class<?> handler = Class.forName(owner + "LoggingSignalHandler");
        handler.getMethod("register").invoke(handler.getConstructor().newInstance());
      } catch (ClassNotFoundException e) {
        // This release has it in the other package.
      }
    }
  }

  /** ZooKeeper leaks threads when a server shuts down. They would keep every restored JVM from exiting. */
  static void stopLeakedThreads() throws InterruptedException {
    List<Thread> threads = new ArrayList<>(Thread.getAllStackTraces().keySet());
    threads.sort(Comparator.comparing(Thread::getName));
    for (Thread thread : threads) {
      if (thread.isDaemon() || thread == Thread.currentThread() || thread.getName().equals("main")) continue;
      thread.interrupt();
      thread.join(STOP_MILLIS);
      if (thread.isAlive()) ThreadPools.shutDown(threads, thread);
    }
  }

  /** Empties the registries that all servers in a JVM share. */
  static void forgetMetrics() throws Exception {
    var registry = KafkaYammerMetrics.defaultRegistry();
    for (var name : new ArrayList<>(registry.allMetrics().keySet())) registry.removeMetric(name);
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    for (String domain : List.of("kafka*", "org.apache.ZooKeeperService")) {
      for (ObjectName name : beans.queryNames(new ObjectName(domain + ":*"), null)) beans.unregisterMBean(name);
    }
  }

  /** Stories log more than trials do. This uses reflection, because a user's jars may lack reload4j. */
  private static void reconfigureLogging(String url) throws Exception {
    Class.forName("org.apache.log4j.LogManager").getMethod("resetConfiguration").invoke(null);
    Class.forName("org.apache.log4j.PropertyConfigurator").getMethod("configure", URL.class)
        .invoke(null, new URI("file", url.substring("file:".length()), null).toURL());
  }
}
