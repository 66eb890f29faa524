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
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A partition that is reduced to one replica and expanded again loses its records if the leader is
 * restarted before another replica has caught up. The records were acknowledged with acks=all and
 * min.insync.replicas=2. No disk fails, no broker crashes, and every election is clean. This
 * requires eligible leader replicas (ELR), the default for new clusters since 4.1. Set KAFKA to an
 * unpacked Kafka distribution (4.1 or newer, Java 17):
 *
 *   java -cp "$KAFKA/libs/*" LostPartition.java             reproduces the loss
 *   java -cp "$KAFKA/libs/*" LostPartition.java --no-elr    control: disables eligible leader replicas
 *   java -cp "$KAFKA/libs/*" LostPartition.java --emptied   control: clears the ELR before the restart
 *   java -cp "$KAFKA/libs/*" LostPartition.java --moved     loses the records by canceling and restarting a reassignment
 *
 * The program starts a controller and three or four brokers (unmodified `kafka.Kafka` on 127.0.0.1)
 * and stops them afterward. Pass `--keep` to keep their data and logs. It takes a minute or two.
 * The last line is the verdict. The exit code is 0 if all records survive, 1 if any are lost, and 2
 * if the run was inconclusive.
 */
public final class LostPartition {
  private static final String TOPIC = "orders";
  private static final int RECORDS = 500;
  private static final String PADDING = ".".repeat(10_000);
  private static final Pattern RECORD = Pattern.compile("record-\\d{4}");
  private static final String ELR = "eligible.leader.replicas.version";

  private final Cluster kafka;
  private final List<String> options;
  private final boolean moved;
  private final TopicPartition partition;

  private LostPartition(Cluster kafka, List<String> options) {
    this.kafka = kafka;
    this.options = options;
    moved = options.contains("--moved");
    partition = new TopicPartition(TOPIC, moved ? 0 : 1);
  }

  public static void main(String[] arguments) {
    var options = List.of("--no-elr", "--emptied", "--moved");
    Cluster.main("lost-partition", options, arguments, (kafka, chosen) -> new LostPartition(kafka, chosen).run());
  }

  private Cluster.Verdict run() throws Exception {
    var features = options.contains("--no-elr") ? new String[] {"--feature", ELR + "=0"} : new String[0];
    try (Admin admin = kafka.start(1, moved ? 4 : 3, features)) {
      var feature = admin.describeFeatures().featureMetadata().get().finalizedFeatures().get(ELR);
      boolean eligible = feature != null && feature.maxVersionLevel() > 0;
      Cluster.print("eligible leader replicas are " + (eligible ? "on" : "off"));
      if (features.length == 0 && !eligible) {
        return Cluster.untried("this Kafka version does not enable eligible leader replicas in new clusters");
      }
      limitCopying(admin);
      if (moved) moveAndCancel(admin);
      else reduceAndGrow(admin);
      return judge(admin);
    }
  }

  // --- the steps ------------------------------------------------------------------------------------

  private void reduceAndGrow(Admin admin) throws Exception {
    // Partition 0 keeps its three replicas; partition 1 is the one that is rebuilt.
    create(admin, Map.of(0, List.of(2, 3, 1), 1, List.of(1, 2, 3)));
    kafka.until("all three are in the ISR", 60, () -> isr(admin).equals(List.of(1, 2, 3)));
    printState(admin);

    reassign(admin, List.of(1));
    Cluster.print("STEP 1. The operator reduces partition 1 to one replica, on broker 1");
    kafka.until("brokers 2 and 3 delete their replicas", 60, () -> !Files.exists(log(2)) && !Files.exists(log(3)));
    printState(admin);

    // The throttle stands in for the hours that replication can take in production.
    throttle(admin, "1:1", "1:2,1:3");
    reassign(admin, List.of(1, 2, 3));
    Cluster.print("STEP 2. The operator goes back to three replicas");
    kafka.until("brokers 2 and 3 start replicating", 60, () -> Files.exists(log(2)) && Files.exists(log(3)));
    Thread.sleep(2000);
    printState(admin);
    if (options.contains("--emptied")) empty(admin);

    restartLeader(admin, "STEP 3", List.of());
    kafka.until("all three are in the ISR", 120, () -> isr(admin).equals(List.of(1, 2, 3)));
  }

  private void moveAndCancel(Admin admin) throws Exception {
    create(admin, Map.of(0, List.of(1, 2)));
    printState(admin);
    // Broker 4 is the slower one.
    throttle(admin, "", "0:4");
    reassign(admin, List.of(3, 4));
    Cluster.print("STEP 1. The operator reassigns the partition to brokers 3 and 4");
    kafka.until("broker 3 has caught up, broker 4 is still copying", 60, () -> isr(admin).equals(List.of(1, 2, 3)));
    kafka.kill(2);
    Cluster.print("STEP 2. Broker 2 dies");
    kafka.until("it is out of the ISR", 60, () -> isr(admin).equals(List.of(1, 3)));
    printState(admin);

    reassign(admin, null);
    Cluster.print("STEP 3. The operator cancels the move");
    kafka.until("broker 3 deletes its replica", 60, () -> isr(admin).equals(List.of(1)) && !Files.exists(log(3)));
    printState(admin);
    // The same settings that `kafka-reassign-partitions --throttle` applies.
    throttle(admin, "0:1,0:2", "0:3,0:4");
    reassign(admin, List.of(3, 4));
    Cluster.print("STEP 4. The operator starts it again");
    kafka.until("brokers 3 and 4 copy again", 60, () -> Files.exists(log(3)) && Files.exists(log(4)));
    Thread.sleep(2000);
    printState(admin);
    if (options.contains("--emptied")) empty(admin);

    restartLeader(admin, "STEP 5", List.of(2));
    kafka.until("the move is complete", 120, () -> ids(state(admin).replicas()).equals(List.of(3, 4)) && isr(admin).size() == 2);
  }

  private void restartLeader(Admin admin, String step, List<Integer> others) throws Exception {
    int next = moved ? 3 : 2;
    Cluster.print(step + ". Broker 1 is restarted gracefully. Records replicated: broker " + next + " has " + records(log(next))
        + ", broker " + (next + 1) + " has " + records(log(next + 1)));
    kafka.stop(1);
    Thread.sleep(1000);
    printState(admin);
    kafka.start(1);
    for (int broker : others) kafka.start(broker);
    int all = moved ? 4 : 3;
    kafka.until("all brokers are up", 300, () -> admin.describeCluster().nodes().get().size() == all);
    throttle(admin, "", "");
  }

  private Cluster.Verdict judge(Admin admin) throws Exception {
    printState(admin);
    for (int broker : kafka.brokers()) tellDisk(broker);
    int read = read();
    Cluster.print("a consumer reads " + read + " records");
    kafka.tellLog(kafka.controllers().get(0), "Setting new leader|UNCLEAN");
    kafka.tellLog(moved ? 3 : 1, partition + ".*(starts at|is renamed to|[Tt]runcat)");
    if (read == RECORDS) return new Cluster.Verdict(0, "all " + RECORDS + " acknowledged records are there");
    return new Cluster.Verdict(1, (RECORDS - read) + " of " + RECORDS + " acknowledged records are LOST");
  }

  // --- operator and client actions ---

  private void create(Admin admin, Map<Integer, List<Integer>> replicas) throws Exception {
    kafka.create(admin, new NewTopic(TOPIC, replicas).configs(Map.of("min.insync.replicas", "2")));
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap(), "acks", "all"),
        new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        sent.add(producer.send(new ProducerRecord<>(TOPIC, partition.partition(), null, String.format("record-%04d", i) + PADDING)));
      }
      for (Future<?> one : sent) one.get();
    }
    Cluster.print(RECORDS + " records of 10 KB are acknowledged, with acks=all and min.insync.replicas=2");
  }

  /** A null target cancels the ongoing reassignment. */
  private void reassign(Admin admin, List<Integer> replicas) throws Exception {
    var target = Optional.ofNullable(replicas).map(NewPartitionReassignment::new);
    admin.alterPartitionReassignments(Map.of(partition, target)).all().get();
  }

  /** The workaround: set the cluster-level min.insync.replicas again, to its current value. */
  private void empty(Admin admin) throws Exception {
    var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    var present = admin.describeConfigs(List.of(cluster)).all().get().get(cluster).get("min.insync.replicas");
    String value = present == null ? "1" : present.value();
    admin.incrementalAlterConfigs(Map.of(cluster, List.of(set("min.insync.replicas", value)))).all().get();
    Cluster.print("CONTROL. The operator sets the cluster's min.insync.replicas to " + value + ", its current value");
    printState(admin);
  }

  /** Limits throttled replicas to 50 KB/s, which amounts to an occasional 1 MB fetch. */
  private void limitCopying(Admin admin) throws Exception {
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new LinkedHashMap<>();
    for (int broker : kafka.brokers()) {
      changes.put(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker)), List.of(
          set("leader.replication.throttled.rate", "50000"),
          set("follower.replication.throttled.rate", "50000")));
    }
    admin.incrementalAlterConfigs(changes).all().get();
  }

  /** Sets the throttled replicas, each written as `partition:broker`. */
  private static void throttle(Admin admin, String leaders, String followers) throws Exception {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(
        set("leader.replication.throttled.replicas", leaders),
        set("follower.replication.throttled.replicas", followers)))).all().get();
  }

  private static AlterConfigOp set(String key, String value) {
    return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
  }

  private int read() {
    int count = 0;
    try (var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()),
        new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) count += consumer.poll(Duration.ofMillis(200)).count();
    }
    return count;
  }

  // --- cluster state ---

  private TopicPartitionInfo state(Admin admin) throws Exception {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().get(partition.partition());
  }

  private List<Integer> isr(Admin admin) throws Exception {
    return ids(state(admin).isr());
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes == null ? List.of() : nodes.stream().map(Node::id).sorted().toList();
  }

  private void printState(Admin admin) throws Exception {
    var now = state(admin);
    Cluster.print("    leader " + (now.leader() == null ? "none" : now.leader().id()) + ", replicas " + ids(now.replicas())
        + ", ISR " + ids(now.isr()) + ", eligible " + ids(now.elr()));
  }

  private Path log(int broker) {
    return kafka.data(broker).resolve(partition.toString());
  }

  private static int records(Path replica) throws IOException {
    Path log = replica.resolve("00000000000000000000.log");
    if (!Files.exists(log)) return 0;
    return (int) RECORD.matcher(Files.readString(log, StandardCharsets.ISO_8859_1)).results().count();
  }

  /**
   * A broker renames a removed replica's directory. It deletes `-delete` after a minute and keeps
   * `-stray`.
   */
  private void tellDisk(int broker) throws IOException {
    List<Path> replicas;
    try (Stream<Path> all = Files.list(kafka.data(broker))) {
      replicas = all.filter(one -> one.getFileName().toString().startsWith(partition.toString())).sorted().toList();
    }
    for (Path one : replicas) Cluster.print("disk of broker " + broker + ": " + records(one) + " records in " + one.getFileName());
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
