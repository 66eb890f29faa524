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
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * In Kafka 4.3 and 4.4, rolling back a reassignment with the plan that
 * `kafka-reassign-partitions.sh` prints for that purpose never completes. Set KAFKA to an unpacked
 * Kafka distribution (Java 17):
 *
 *   java -cp "$KAFKA/libs/*" EndlessRollback.java            reproduces the bug
 *   java -cp "$KAFKA/libs/*" EndlessRollback.java --cancel   control: cancels the reassignment instead
 *   java -cp "$KAFKA/libs/*" EndlessRollback.java --grow     related case: a plan that keeps both the old and the new replica
 *
 * Running the first command on Kafka 4.2 is another control. The program starts a controller and
 * four brokers (unmodified `kafka.Kafka` on 127.0.0.1) and stops them afterward. Pass `--keep` to
 * keep their data and logs. It takes a minute or two. The last line is the verdict. The exit code
 * is 0 if the reassignment completes as planned, 1 if it does not, and 2 if the run was
 * inconclusive.
 */
public final class EndlessRollback {
  private static final String TOPIC = "orders";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final int RECORDS = 500;
  private static final String PADDING = ".".repeat(10_000);
  private static final int WAIT = 30;
  /** kafka-reassign-partitions.sh */
  private static final String TOOL = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
  private static final String ROLLBACK = "Save this to use as the --reassignment-json-file option during rollback";

  private final Cluster kafka;
  private final List<String> options;
  private int runs;

  private EndlessRollback(Cluster kafka, List<String> options) {
    this.kafka = kafka;
    this.options = options;
  }

  public static void main(String[] arguments) {
    var options = List.of("--cancel", "--grow");
    Cluster.main("endless-rollback", options, arguments, (kafka, chosen) -> new EndlessRollback(kafka, chosen).run());
  }

  private Cluster.Verdict run() throws Exception {
    try (Admin admin = kafka.start(1, 4)) {
      kafka.create(admin, new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3))).configs(Map.of("min.insync.replicas", "2")));
      produce();
      kafka.until(RECORDS + " records of 10 KB are written, all are in the ISR", 120, () -> isr(admin).equals(List.of(1, 2, 3)));

      Cluster.print("STEP 1. The operator moves the partition to 1, 2 and 4, with a throttle");
      String printed = reassign("--execute", "--reassignment-json-file", plan("1,2,4"), "--throttle", "5000");
      printState(admin);
      if (!printed.contains(ROLLBACK)) return Cluster.untried("the tool proposed no plan for a rollback");
      if (!isMoving(admin)) return Cluster.untried("the reassignment completed immediately");
      Path old = kafka.data(0).resolveSibling("rollback.json");
      Files.writeString(old, printed.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow());

      if (options.contains("--cancel")) {
        Cluster.print("CONTROL. The operator cancels the reassignment");
        reassign("--cancel", "--reassignment-json-file", plan("1,2,4"));
      } else {
        boolean grows = options.contains("--grow");
        Cluster.print("STEP 2. The operator reconsiders and " + (grows ? "requests four replicas: 1, 2, 3 and 4"
            : "rolls back with the plan that the tool suggested saving"));
        String next = grows ? plan("1,2,3,4") : old.toString();
        printed = reassign("--execute", "--additional", "--reassignment-json-file", next, "--throttle", "100000000");
        // The tool prints the current assignment, which has all four replicas during the
        // reassignment.
        if (!printed.contains("\"replicas\":[1,2,4,3]")) return Cluster.untried("the first reassignment completed too early");
      }
      printState(admin);
      return judge(admin, old);
    }
  }

  private Cluster.Verdict judge(Admin admin, Path old) throws Exception {
    long begin = System.nanoTime();
    // Give a replica that is still catching up time to finish.
    while (isMoving(admin) && !isr(admin).equals(kafka.brokers()) && since(begin) < 300) Thread.sleep(200);
    long synced = System.nanoTime();
    while (isMoving(admin) && since(synced) < WAIT) Thread.sleep(200);
    printState(admin);
    if (!isMoving(admin)) {
      var wanted = options.contains("--grow") ? kafka.brokers() : List.of(1, 2, 3);
      if (replicas(admin).equals(wanted)) return new Cluster.Verdict(0, "the reassignment completed as planned");
      return new Cluster.Verdict(1, "the reassignment completed, but NOT as planned: on " + replicas(admin) + ", not " + wanted);
    }
    if (!isr(admin).equals(kafka.brokers())) return Cluster.untried("a replica is out of sync, so the reassignment may still be waiting for it");
    Cluster.print("All four have been in sync for " + WAIT + " s, so there is nothing to wait for. The operator sees:");
    reassign("--verify", "--reassignment-json-file", old.toString());
    Cluster.print("THE WORKAROUND. The operator cancels");
    reassign("--cancel", "--reassignment-json-file", old.toString());
    kafka.until("the cancellation completes", 60, () -> !isMoving(admin));
    printState(admin);
    return new Cluster.Verdict(1, "the rollback NEVER COMPLETES and has to be canceled");
  }

  // --- operator and client actions ---

  private String plan(String replicas) throws IOException {
    Path file = kafka.data(0).resolveSibling("plan-" + replicas.replace(',', '-') + ".json");
    Files.writeString(file, "{\"version\":1,\"partitions\":[{\"topic\":\"" + TOPIC + "\",\"partition\":0,\"replicas\":[" + replicas + "]}]}");
    return file.toString();
  }

  private String reassign(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(TOOL, "--bootstrap-server", kafka.bootstrap()));
    command.addAll(List.of(arguments));
    Path output = kafka.data(0).resolveSibling("tool-" + ++runs + ".txt");
    int code = kafka.java(output, command.toArray(String[]::new)).waitFor();
    String text = Files.readString(output);
    // The tool's log lines are mixed in with its output.
    text.lines().filter(line -> !line.isBlank() && !line.matches("(\\d\\d:|\\t|Picked up).*")).forEach(line ->
        System.out.println("    > " + (line.length() > 200 ? line.substring(0, 200) + "..." : line)));
    if (code != 0) System.out.println("    > exit code " + code);
    return text;
  }

  private void produce() throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap(), "acks", "all"),
        new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) sent.add(producer.send(new ProducerRecord<>(TOPIC, 0, null, i + PADDING)));
      for (Future<?> one : sent) one.get();
    }
  }

  // --- cluster state ---

  private static boolean isMoving(Admin admin) throws Exception {
    return admin.listPartitionReassignments().reassignments().get().containsKey(PARTITION);
  }

  private static List<Integer> isr(Admin admin) throws Exception {
    return ids(admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().get(0).isr());
  }

  private static List<Integer> replicas(Admin admin) throws Exception {
    return ids(admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().get(0).replicas());
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).sorted().toList();
  }

  private static void printState(Admin admin) throws Exception {
    var move = admin.listPartitionReassignments().reassignments().get().get(PARTITION);
    Cluster.print("    replicas " + replicas(admin) + ", ISR " + isr(admin) + (move == null ? ", no reassignment"
        : ", adding " + move.addingReplicas() + ", removing " + move.removingReplicas()));
  }

  private static long since(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000_000;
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
