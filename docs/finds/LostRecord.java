import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * In KRaft mode, Kafka loses a record that it acknowledged with acks=all and min.insync.replicas=2,
 * although all elections are clean and no disk fails. Set KAFKA to an unpacked Kafka distribution
 * (3.9 or 4.x, Java 17, Linux or macOS):
 *
 *   java -cp "$KAFKA/libs/*" LostRecord.java            reproduces the loss
 *   java -cp "$KAFKA/libs/*" LostRecord.java --hears    control: broker 2 sees both elections
 *
 * The program starts a controller and three brokers (unmodified `kafka.Kafka` on 127.0.0.1) and
 * stops them afterward. Pass `--keep` to keep their data and logs. It delays traffic between
 * brokers 1 and 2 with a proxy, briefly pauses broker 2 with SIGSTOP, and takes a minute or two.
 * The last line is the verdict. The exit code is 0 if the record survives, 1 if it is lost, and 2
 * if the run was inconclusive.
 */
public final class LostRecord {
  private static final String TOPIC = "orders";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  private final Cluster kafka;
  private final boolean hears;
  private Process stopping;

  private LostRecord(Cluster kafka, List<String> options) {
    this.kafka = kafka;
    hears = options.contains("--hears");
  }

  public static void main(String[] arguments) {
    Cluster.main("lost-record", List.of("--hears"), arguments, (kafka, options) -> new LostRecord(kafka, options).run());
  }

  private Cluster.Verdict run() throws Exception {
    int[] between = {0, Cluster.freePort(), Cluster.freePort(), Cluster.freePort()};
    // The other nodes reach broker 2 through the proxy.
    var link = new Link(between[2], "broker-1-fetcher");
    // Otherwise, on an overloaded machine, broker 2 would be fenced before it resumes.
    kafka.settings = node -> node > 100 ? List.of("broker.session.timeout.ms=30000") : List.of(
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT",
        "inter.broker.listener.name=BROKERS",
        "listeners=PLAINTEXT://" + kafka.address(node) + ",BROKERS://127.0.0.1:" + between[node],
        "advertised.listeners=PLAINTEXT://" + kafka.address(node) + ",BROKERS://127.0.0.1:" + (node == 2 ? link.port : between[node]));
    try (Admin admin = kafka.start(1, 3);
        // Uses a short timeout, so that requests sent to the paused broker are retried elsewhere.
        Admin impatient = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap(), "request.timeout.ms", "500"));
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap(), "acks", "all"),
            new StringSerializer(), new StringSerializer())) {
      kafka.create(admin, new NewTopic(TOPIC, Map.of(0, List.of(2, 3, 1))).configs(Map.of("min.insync.replicas", "2")));
      kafka.until("broker 2 leads", 30, () -> leader(impatient) == 2);
      // Broker 1 is the preferred leader from here on; broker 2 still leads.
      var replicas = Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)));
      admin.alterPartitionReassignments(Map.of(PARTITION, replicas)).all().get();
      producer.send(new ProducerRecord<>(TOPIC, 0, null, "first")).get();
      kafka.until("all three have 'first'", 30, () -> has(1, "first") && has(2, "first") && has(3, "first"));
      Thread.sleep(2000);

      link.hold(true);
      Cluster.print("STEP 1. The fetches of broker 1 are slow");
      Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(TOPIC, 0, null, "second"));
      kafka.until("broker 3 has 'second'", 10, () -> has(3, "second"));
      // Broker 3's next fetch reports its new offset. Broker 1 lacks 'second', so it is not
      // acknowledged.
      Thread.sleep(700);
      if (sent.isDone() || has(1, "second")) return Cluster.untried("'second' reached broker 1 too early");
      elections(impatient);

      long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      while (!sent.isDone() && System.nanoTime() < end) Thread.sleep(1);
      boolean isAcknowledged = sent.isDone();
      boolean isCopied = has(3, "second");
      kafka.kill(2);
      if (!isAcknowledged) return Cluster.untried("'second' was not acknowledged");
      Cluster.print("STEP 5. 'second' is ACKNOWLEDGED at offset " + sent.get().offset() + "; broker 3 "
          + (isCopied ? "has" : "does not have") + " it. Broker 2 dies");
      link.release();
      return judge(impatient);
    }
  }

  private void elections(Admin impatient) throws Exception {
    if (!hears) signal("STOP");
    Cluster.print(hears ? "CONTROL. Broker 2 keeps running" : "STEP 2. Broker 2 is paused (SIGSTOP), as in a long GC pause");
    Thread.sleep(700);
    electPreferredLeader();
    Cluster.print("STEP 3. Broker 1, the preferred leader, is elected");
    kafka.until("broker 3 follows broker 1 and truncates 'second'", 10, () -> !has(3, "second"));
    // Broker 1's shutdown finishes only after broker 2 has applied the change.
    stopping = kafka.beginToStop(1);
    Cluster.print("STEP 4. Broker 1 is shut down gracefully");
    kafka.until("broker 2 is elected again", 30, () -> leader(impatient) == 2);
    if (hears) return;
    signal("CONT");
    Cluster.print("Broker 2 resumes and applies both elections at once");
  }

  private Cluster.Verdict judge(Admin impatient) throws Exception {
    kafka.until("broker 3 leads, elected cleanly from the ISR", 120, () -> leader(impatient) == 3);
    stopping.waitFor();
    kafka.start(1);
    kafka.start(2);
    kafka.until("brokers 1 and 2 are back, all three in the ISR", 300, () -> partition(impatient).isr().size() == 3);
    List<String> read = read();
    Cluster.print("a consumer reads " + read);
    for (int broker : List.of(2, 3)) kafka.tellLog(broker, TOPIC + "-0.*(starts at|[Tt]runcat)");
    boolean isThere = read.contains("second");
    return new Cluster.Verdict(isThere ? 0 : 1, "the acknowledged record is " + (isThere ? "there" : "LOST"));
  }

  // --- broker control ---

  /** Sends a signal to broker 2. */
  private void signal(String name) throws Exception {
    new ProcessBuilder("kill", "-" + name, String.valueOf(kafka.process(2).pid())).inheritIO().start().waitFor();
  }

  /**
   * Sends the request to broker 3, which forwards it to the controller. An Admin client might pick
   * the paused broker 2.
   */
  private void electPreferredLeader() throws IOException {
    var request = new ElectLeadersRequest.Builder(ElectionType.PREFERRED, List.of(PARTITION), 5000).build((short) 2);
    ByteBuffer bytes = request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "lost-record", 1));
    String[] address = kafka.address(3).split(":");
    try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
      var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
      out.writeInt(bytes.remaining());
      out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
      out.flush();
      var in = new DataInputStream(socket.getInputStream());
      in.readFully(new byte[in.readInt()]);
    }
  }

  // --- cluster state ---

  /** Returns true if the broker's log files contain a record with this value. */
  private boolean has(int node, String value) throws IOException {
    Path log = kafka.data(node).resolve(TOPIC + "-0").resolve("00000000000000000000.log");
    return Files.exists(log) && new String(Files.readAllBytes(log), StandardCharsets.ISO_8859_1).contains(value);
  }

  private static TopicPartitionInfo partition(Admin admin) throws Exception {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().get(0);
  }

  private static int leader(Admin admin) throws Exception {
    var leader = partition(admin).leader();
    return leader == null ? -1 : leader.id();
  }

  private List<String> read() {
    List<String> values = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()),
        new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      while (consumer.position(PARTITION) < end) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
    }
    return values;
  }

  // --- network ---

  /**
   * A proxy in front of a node. It can block one client's traffic in both directions, or release
   * one response at a time.
   */
  private static final class Link {
    /** The client ID in that client's requests. */
    private final String client;
    private final Semaphore answers = new Semaphore(0);
    private volatile boolean isHeld;
    private volatile boolean requestsPass;
    final int port;

    Link(int to, String client) throws IOException {
      this.client = client;
      var server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
      port = server.getLocalPort();
      daemon(() -> {
        while (true) {
          Socket near = server.accept();
          boolean[] isClient = {false};
          daemon(() -> {
            try (near; var far = new Socket("127.0.0.1", to)) {
              daemon(() -> pass(far, near, isClient, false));
              return pass(near, far, isClient, true);
            }
          });
        }
      });
    }

    void hold(boolean requestsToo) {
      requestsPass = !requestsToo;
      answers.drainPermits();
      isHeld = true;
    }

    /** Lets one response through, along with the requests that follow it. */
    void letOneThrough() {
      requestsPass = true;
      answers.release();
    }

    void release() {
      isHeld = false;
    }

    private Void pass(Socket from, Socket to, boolean[] isClient, boolean areRequests) throws Exception {
      try (from; to) {
        byte[] bytes = new byte[1 << 20];
        for (int n; (n = from.getInputStream().read(bytes)) > 0; ) {
          if (areRequests && new String(bytes, 0, n, StandardCharsets.ISO_8859_1).contains(client)) isClient[0] = true;
          while (isHeld && isClient[0] && !(areRequests ? requestsPass : answers.tryAcquire())) Thread.sleep(2);
          to.getOutputStream().write(bytes, 0, n);
        }
      }
      return null;
    }

    private static void daemon(Callable<Void> task) {
      Thread thread = new Thread(() -> {
        try {
          task.call();
        } catch (Exception closed) {
          // Broken connections are expected here.
        }
      });
      thread.setDaemon(true);
      thread.start();
    }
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
