import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Long after an outage is over, a broker is locked out permanently: every time it tries to
 * register, the active controller throws an exception and resigns. This requires eligible leader
 * replicas (ELR), the default for new clusters since 4.1. Set KAFKA to an unpacked Kafka
 * distribution (4.1 or newer, Java 17):
 *
 *   java -cp "$KAFKA/libs/*" LockedOutBroker.java                reproduces the bug
 *   java -cp "$KAFKA/libs/*" LockedOutBroker.java --no-change    control: leaves min.insync.replicas unchanged
 *   java -cp "$KAFKA/libs/*" LockedOutBroker.java --clean-stop   control: shuts the broker down gracefully
 *   java -cp "$KAFKA/libs/*" LockedOutBroker.java --downgrade    workaround: disables eligible leader replicas
 *
 * The program starts three controllers and three brokers (unmodified `kafka.Kafka` on 127.0.0.1)
 * and stops them afterward. Pass `--keep` to keep their data and logs. It takes two or three
 * minutes. The last line is the verdict. The exit code is 0 if the broker registers, 1 if it is
 * locked out, and 2 if the run was inconclusive.
 */
public final class LockedOutBroker {
  private static final String TOPIC = "orders";
  private static final String OTHER = "payments";
  private static final List<Integer> BROKERS = List.of(1, 2, 3);
  private static final String ELR = "eligible.leader.replicas.version";
  private static final String THROWN = "Encountered quorum controller fault";
  private static final int ENOUGH = 8;

  private final Cluster kafka;
  private final List<String> options;

  private LockedOutBroker(Cluster kafka, List<String> options) {
    this.kafka = kafka;
    this.options = options;
  }

  public static void main(String[] arguments) {
    var options = List.of("--no-change", "--clean-stop", "--downgrade");
    Cluster.main("locked-out-broker", options, arguments, (kafka, chosen) -> new LockedOutBroker(kafka, chosen).run());
  }

  private Cluster.Verdict run() throws Exception {
    try (Admin admin = kafka.start(3, 3)) {
      var feature = admin.describeFeatures().featureMetadata().get().finalizedFeatures().get(ELR);
      if (feature == null) return Cluster.untried("this Kafka version does not enable eligible leader replicas in new clusters");
      for (String topic : List.of(TOPIC, OTHER)) {
        kafka.create(admin, new NewTopic(topic, Map.of(0, BROKERS)).configs(Map.of("min.insync.replicas", "2")));
      }
      kafka.until("all are in the ISR", 60, () -> isr(admin, TOPIC).equals(BROKERS) && isr(admin, OTHER).equals(BROKERS));
      outage(admin);

      Cluster.print("LATER. Topic " + TOPIC + " is deleted");
      admin.deleteTopics(List.of(TOPIC)).all().get();
      kafka.until("it is gone", 60, () -> !admin.listTopics().names().get().contains(TOPIC));
      boolean isClean = options.contains("--clean-stop");
      Cluster.print("Broker 3 " + (isClean ? "is restarted gracefully" : "dies, and is started again"));
      if (isClean) kafka.stop(3);
      else kafka.kill(3);
      kafka.until("it is out of the ISR", 60, () -> isr(admin, OTHER).equals(List.of(1, 2)));
      return restart(admin);
    }
  }

  private void outage(Admin admin) throws Exception {
    Cluster.print("AN OUTAGE. Broker 2 is stopped for maintenance, and broker 3 dies");
    kafka.stop(2);
    kafka.until("broker 2 is out of the ISR", 60, () -> isr(admin, TOPIC).equals(List.of(1, 3)));
    kafka.kill(3);
    kafka.until("broker 3 is out of the ISR, and eligible", 60, () ->
        isr(admin, TOPIC).equals(List.of(1)) && ids(partition(admin, TOPIC).elr()).equals(List.of(3)));
    printState(admin);
    if (!options.contains("--no-change")) {
      configure(admin, "1");
      Cluster.print("To make " + TOPIC + " writable again, the operator sets its min.insync.replicas to 1");
      printState(admin);
    }
    kafka.start(2);
    kafka.start(3);
    kafka.until("brokers 2 and 3 are back, all are in the ISR", 400, () ->
        brokers(admin) == 3 && isr(admin, TOPIC).equals(BROKERS) && isr(admin, OTHER).equals(BROKERS));
    if (!options.contains("--no-change")) {
      configure(admin, "2");
      Cluster.print("min.insync.replicas is 2 again");
    }
    printState(admin);
  }

  private Cluster.Verdict restart(Admin admin) throws Exception {
    int before = elections();
    kafka.start(3);
    boolean isIn = watch(admin);
    int elections = elections() - before;
    kafka.tellLog(3, "Unable to register broker|Shutting down because");
    for (int one : kafka.controllers()) kafka.tellLog(one, THROWN + "|existed in isrMembers");
    int thrown = thrown();
    if (!isIn && options.contains("--downgrade")) {
      downgrade(admin);
      isIn = watch(admin, 300);
      Cluster.print("broker 3 " + (isIn ? "has registered" : "is still locked out"));
    }
    String summary = "the active controller threw " + thrown + " times, and changed " + elections + " times meanwhile";
    if (isIn) return new Cluster.Verdict(0, "broker 3 is back; " + summary);
    if (thrown == 0) return Cluster.untried("broker 3 did not register, and no controller logged a reason");
    return new Cluster.Verdict(1, "broker 3 is LOCKED OUT: " + summary);
  }

  /** Returns true if broker 3 registers before the limit on rejections is reached. */
  private boolean watch(Admin admin) throws Exception {
    int refused = thrown();
    long end = System.nanoTime() + Duration.ofMinutes(5).toNanos();
    while (System.nanoTime() < end && thrown() - refused < ENOUGH) if (watch(admin, 1)) return true;
    return false;
  }

  /** Restart a broker that gives up, as systemd or Kubernetes would. */
  private boolean watch(Admin admin, int seconds) throws Exception {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    do {
      if (!kafka.process(3).isAlive()) kafka.start(3);
      try {
        if (brokers(admin) == 3) return true;
      } catch (ExecutionException later) {
        // Retry.
      }
      Thread.sleep(250);
    } while (System.nanoTime() < end);
    return false;
  }

  private void downgrade(Admin admin) throws Exception {
    Cluster.print("THE WORKAROUND: kafka-features.sh downgrade --feature " + ELR + "=0");
    for (int left = 10; left > 0; left--) {
      try {
        admin.updateFeatures(Map.of(ELR, new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)),
            new UpdateFeaturesOptions()).all().get(30, TimeUnit.SECONDS);
        return;
      } catch (ExecutionException failure) {
        Cluster.print("failed, retrying: " + failure.getCause());
        Thread.sleep(1000);
      }
    }
  }

  // --- cluster state ---

  private static void configure(Admin admin, String minimum) throws Exception {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(
        new AlterConfigOp(new ConfigEntry("min.insync.replicas", minimum), AlterConfigOp.OpType.SET)))).all().get();
  }

  private static int brokers(Admin admin) throws Exception {
    return admin.describeCluster().nodes().get().size();
  }

  private static TopicPartitionInfo partition(Admin admin, String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
  }

  private static List<Integer> isr(Admin admin, String topic) throws Exception {
    return ids(partition(admin, topic).isr());
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes == null ? List.of() : nodes.stream().map(Node::id).sorted().toList();
  }

  private static void printState(Admin admin) throws Exception {
    var now = partition(admin, TOPIC);
    Cluster.print("    " + TOPIC + ": leader " + (now.leader() == null ? "none" : now.leader().id()) + ", ISR " + ids(now.isr())
        + ", eligible " + ids(now.elr()));
  }

  private int elections() throws IOException {
    return count("Becoming the active controller at epoch");
  }

  private int thrown() throws IOException {
    return count(THROWN);
  }

  /** Searches the logs of all controllers. */
  private int count(String text) throws IOException {
    int count = 0;
    for (int one : kafka.controllers()) {
      try (var lines = Files.lines(kafka.log(one), StandardCharsets.ISO_8859_1)) {
        count += lines.filter(line -> line.contains(text)).count();
      }
    }
    return count;
  }

  // --- Shared code, repeated in every program so that each is self-contained ---

  /** An unmodified Kafka cluster on 127.0.0.1. Controller IDs start at 101, broker IDs at 1. */
  private static final class Cluster {
    /** `code` is 0 if the bug did not occur, 1 if it did, and 2 if the run was inconclusive. */
    record Verdict(int code, String text) {}

    interface Steps {
      Verdict run(Cluster kafka, List<String> options) throws Exception;
    }

    /** Clean elections are logged only at TRACE. Kafka 4 uses log4j 2, and Kafka 3.9 uses log4j 1. */
    private static final String LOG4J_2 = """
        rootLogger.level=INFO
        rootLogger.appenderRef.out.ref=out
        logger.elections.name=org.apache.kafka.controller.PartitionChangeBuilder
        logger.elections.level=TRACE
        appender.out.type=Console
        appender.out.name=out
        appender.out.layout.type=PatternLayout
        appender.out.layout.pattern=%d{HH:mm:ss.SSS} %p %m%n
        """;
    private static final String LOG4J = """
        log4j.rootLogger=INFO, out
        log4j.appender.out=org.apache.log4j.ConsoleAppender
        log4j.appender.out.layout=org.apache.log4j.PatternLayout
        log4j.appender.out.layout.ConversionPattern=%d{HH:mm:ss.SSS} %p %m%n
        """;

    private final Path folder;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    /** Extra settings for a node, in addition to the required ones. */
    IntFunction<List<String>> settings = node -> List.of();
    /** The nodes that should be running. */
    private final Map<Integer, Process> nodes = new LinkedHashMap<>();
    private final List<Process> started = new ArrayList<>();
    private boolean isEnding;
    private volatile Verdict verdict;

    private Cluster(String name) throws IOException {
      folder = Files.createTempDirectory(name + "-");
    }

    /**
     * Runs the steps, stops every process it started (even after Ctrl-C), and prints the verdict
     * last.
     */
    static void main(String name, List<String> known, String[] arguments, Steps steps) {
      List<String> options = List.of(arguments);
      try {
        for (String option : options) {
          if (known.contains(option) || option.equals("--keep")) continue;
          throw new IllegalArgumentException("unknown option: " + option + "; expected one of " + String.join(", ", known) + ", --keep");
        }
        var kafka = new Cluster(name);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> kafka.end(options.contains("--keep"))));
        print("files are in " + kafka.folder);
        try {
          kafka.verdict = steps.run(kafka, options);
        } catch (Throwable failure) {
          kafka.verdict = untried(String.valueOf(failure.getMessage() == null ? failure : failure.getMessage()));
        }
      } catch (Exception failure) {
        print("VERDICT: " + untried(failure.getMessage()).text);
        System.exit(2);
      }
      System.exit(0);
    }

    static Verdict untried(String why) {
      return new Verdict(2, "inconclusive: " + why);
    }

    private void end(boolean keep) {
      Verdict last = verdict == null ? untried("it was interrupted") : verdict;
      synchronized (started) {
        isEnding = true;
        started.forEach(Process::destroyForcibly);
        started.forEach(process -> process.onExit().join());
      }
      if (!keep) {
        try (Stream<Path> all = Files.walk(folder)) {
          for (Path one : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(one);
        } catch (IOException | RuntimeException failure) {
          print(folder + " could not be deleted: " + failure);
        }
      }
      print("VERDICT: " + last.text);
      System.out.flush();
      Runtime.getRuntime().halt(last.code);
    }

    // --- nodes

    /** Formats and starts all nodes. Returns an admin client once all brokers are up. */
    Admin start(int controllers, int brokers, String... format) throws Exception {
      for (int node = 101; node <= 100 + controllers; node++) ports.put(node, freePort());
      for (int node = 1; node <= brokers; node++) ports.put(node, freePort());
      Files.writeString(folder.resolve("log4j2.properties"), LOG4J_2);
      Files.writeString(folder.resolve("log4j.properties"), LOG4J);
      for (int node : ports.keySet()) format(node, format);
      for (int node : controllers()) start(node);
      for (int node : brokers()) start(node);
      Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
      until("a cluster of " + brokers + " brokers", 400, () -> admin.describeCluster().nodes().get().size() == brokers);
      return admin;
    }

    /** Writes a node's configuration, which takes effect at its next start. */
    void configure(int node) throws IOException {
      boolean isBroker = node <= 100;
      List<String> lines = new ArrayList<>(List.of(
          "node.id=" + node,
          "process.roles=" + (isBroker ? "broker" : "controller"),
          "controller.quorum.voters=" + String.join(",", controllers().stream().map(one -> one + "@" + address(one)).toList()),
          "controller.listener.names=CONTROLLER",
          "listeners=" + (isBroker ? "PLAINTEXT" : "CONTROLLER") + "://" + address(node),
          "log.dirs=" + data(node).toString().replace('\\', '/'),
          "log.cleaner.dedupe.buffer.size=8388608"));
      lines.addAll(settings.apply(node));
      Files.write(file(node), lines);
    }

    private void format(int node, String... options) throws Exception {
      configure(node);
      List<String> command = new ArrayList<>(List.of("format", "-t", "bG9zdC1yZWNvcmQtMDAwMQ", "-c", file(node).toString()));
      command.addAll(List.of(options));
      try (var output = new PrintStream(log(node).toFile())) {
        if (StorageTool.execute(command.toArray(String[]::new), output) != 0) throw ended(node);
      }
    }

    void start(int node) throws IOException {
      nodes.put(node, java(log(node), "kafka.Kafka", file(node).toString()));
    }

    /** Shuts the node down gracefully. */
    void stop(int node) throws InterruptedException {
      beginToStop(node).waitFor();
    }

    Process beginToStop(int node) {
      Process process = nodes.remove(node);
      process.destroy();
      return process;
    }

    void kill(int node) throws InterruptedException {
      nodes.remove(node).destroyForcibly().waitFor();
    }

    Process process(int node) {
      return nodes.get(node);
    }

    /** Runs one of Kafka's main classes with this program's class path. */
    Process java(Path output, String... arguments) throws IOException {
      List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
          "-Dlog4j.configuration=file:" + folder.resolve("log4j.properties"),
          "-Dlog4j2.configurationFile=" + folder.resolve("log4j2.properties"),
          "-cp", System.getProperty("java.class.path")));
      command.addAll(List.of(arguments));
      synchronized (started) {
        if (isEnding) throw new IOException("it was interrupted");
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
        started.add(process);
        return process;
      }
    }

    static int freePort() throws IOException {
      try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
        return socket.getLocalPort();
      }
    }

    List<Integer> brokers() {
      return ports.keySet().stream().filter(node -> node <= 100).toList();
    }

    List<Integer> controllers() {
      return ports.keySet().stream().filter(node -> node > 100).toList();
    }

    String address(int node) {
      return "127.0.0.1:" + ports.get(node);
    }

    String bootstrap() {
      return String.join(",", brokers().stream().map(this::address).toList());
    }

    Path data(int node) {
      return folder.resolve("data-" + node);
    }

    Path log(int node) {
      return folder.resolve("server-" + node + ".log");
    }

    private Path file(int node) {
      return folder.resolve(node + ".properties");
    }

    // --- actions and output

    /** On an overloaded machine a broker may miss heartbeats and be rejected briefly. */
    void create(Admin admin, NewTopic topic) throws Exception {
      until("a topic " + topic.name(), 60, () ->
          admin.listTopics().names().get().contains(topic.name()) || admin.createTopics(List.of(topic)).all().get() == null);
    }

    void until(String what, int seconds, Callable<Boolean> test) throws Exception {
      long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      while (true) {
        try {
          if (test.call()) break;
        } catch (ExecutionException later) {
          // Retry.
        }
        for (var node : nodes.entrySet()) if (!node.getValue().isAlive()) throw ended(node.getKey());
        if (System.nanoTime() > end) throw new IllegalStateException("timed out waiting until: " + what);
        Thread.sleep(20);
      }
      print(what);
    }

    private IllegalStateException ended(int node) throws IOException {
      List<String> lines = Files.readAllLines(log(node), StandardCharsets.ISO_8859_1);
      lines.subList(Math.max(0, lines.size() - 20), lines.size()).forEach(line -> System.out.println("    " + line));
      return new IllegalStateException("node " + node + " exited unexpectedly; its last log lines are above");
    }

    void tellLog(int node, String what) throws IOException {
      print("from the log of " + (node > 100 ? "controller " : "broker ") + node + ":");
      Pattern telling = Pattern.compile(what);
      try (var lines = Files.lines(log(node), StandardCharsets.ISO_8859_1)) {
        List<String> found = lines.filter(line -> telling.matcher(line).find()).toList();
        found.subList(Math.max(0, found.size() - 6), found.size()).forEach(line ->
            System.out.println("    " + (line.length() > 400 ? line.substring(0, 400) + "..." : line)));
      }
    }

    static void print(String text) {
      System.out.println(LocalTime.now().toString().substring(0, 12) + " " + text);
    }
  }
}
