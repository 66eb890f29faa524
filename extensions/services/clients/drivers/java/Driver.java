import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The driver for Kafka's Java client. docs/reference/client-drivers.md describes the protocol. */
public final class Driver {
  private static final Map<String, String> ASSIGNORS =
      Map.of(
          "range", "RangeAssignor",
          "roundrobin", "RoundRobinAssignor",
          "sticky", "StickyAssignor",
          "cooperative-sticky", "CooperativeStickyAssignor");
  private static final Set<String> CLASSIC_ONLY =
      Set.of("session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy");
  private static final Set<String> FATAL =
      Set.of(
          "PRODUCER_FENCED",
          "INVALID_TXN_STATE",
          "FENCED_INSTANCE_ID",
          "UNRELEASED_INSTANCE_ID",
          "UNSUPPORTED_VERSION");

  private static final class Partition {
    String topic;
    int partition;
  }

  private static final class Request {
    int id;
    String op;
    Map<String, String> config;
    Map<String, String> options;
    List<String> topics;
    List<Partition> add;
    List<Partition> remove;
    String topic;
    int partition;
    String key;
    String value;
    List<List<String>> headers;
    long timeoutMs;
  }

  private final Gson json = new Gson();
  private final OutputStream output;
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> consumer;

  private Driver(OutputStream output) {
    this.output = output;
  }

  public static void main(String[] args) throws IOException {
    String level = System.getenv("DRIVER_LOG") == null ? "off" : "debug";
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", level);
    // A JVM that is restored from an image gets its environment as system properties.
    String trial = System.getProperty("TRIAL_ADDRESS", System.getenv("TRIAL_ADDRESS"));
    // The run that lists the classes to archive has no trial to connect to.
    if (trial == null) {
      loadClasses();
      return;
    }
    String[] address = trial.split(":");
    try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
      Driver driver = new Driver(socket.getOutputStream());
      driver.write(Map.of("protocol", 1));
      BufferedReader input =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        driver.handle(line);
      }
    }
  }

  private static void loadClasses() {
    Driver driver = new Driver(OutputStream.nullOutputStream());
    String config = "'options':{},'config':{'bootstrap.servers':'b1:9092','max.block.ms':'1','group.id':'g'}";
    driver.handle("{'op':'producer'," + config + "}");
    driver.handle("{'op':'send','topic':'t','value':'v','headers':[]}");
    driver.handle("{'op':'consumer','topics':['t']," + config + "}");
    driver.handle("{'op':'poll','timeoutMs':100}");
    Runtime.getRuntime().exit(0);
  }

  private synchronized void write(Map<String, ?> message) {
    try {
      output.write((json.toJson(message) + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void handle(String line) {
    Request request = json.fromJson(line, Request.class);
    Map<String, Object> reply = new LinkedHashMap<>(Map.of("id", request.id));
    try {
      if (request.op.equals("send")) {
        send(request);
        return;
      }
      perform(request, reply);
    } catch (KafkaException | IllegalStateException e) {
      reply.put("error", describe(request.op, e));
    }
    write(reply);
  }

  private void perform(Request request, Map<String, Object> reply) {
    switch (request.op) {
      case "producer" -> {
        Map<String, Object> config = translate(request, ProducerConfig.configNames(), reply);
        producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
      }
      case "consumer" -> {
        Map<String, Object> config = translate(request, ConsumerConfig.configNames(), reply);
        consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        if (request.topics != null) consumer.subscribe(request.topics, new Listener());
      }
      case "assign" -> {
        Set<TopicPartition> next = new LinkedHashSet<>(consumer.assignment());
        for (Partition one : request.remove) next.remove(new TopicPartition(one.topic, one.partition));
        for (Partition one : request.add) next.add(new TopicPartition(one.topic, one.partition));
        consumer.assign(next);
      }
      case "poll" -> reply.put("records", poll(request));
      case "commit-offsets" -> consumer.commitSync();
      case "flush" -> producer.flush();
      case "init-transactions" -> producer.initTransactions();
      case "begin-transaction" -> producer.beginTransaction();
      case "commit-transaction" -> producer.commitTransaction();
      case "abort-transaction" -> producer.abortTransaction();
      case "close" -> {
        if (producer != null) producer.close(Duration.ZERO);
        if (consumer != null) consumer.close();
      }
      default -> throw new IllegalArgumentException("unknown operation " + request.op);
    }
  }

  private static Map<String, Object> translate(
      Request request, Set<String> known, Map<String, Object> reply) {
    String protocol = request.options.getOrDefault("group.protocol", request.config.get("group.protocol"));
    boolean isClassic = !"consumer".equalsIgnoreCase(protocol);
    Map<String, Object> config = new HashMap<>();
    List<String> ignored = new ArrayList<>();
    request.config.forEach(
        (name, value) -> {
          if (known.contains(name) && (isClassic || !CLASSIC_ONLY.contains(name))) {
            config.put(name, name.equals("partition.assignment.strategy") ? assignors(value) : value);
          } else {
            ignored.add(name);
          }
        });
    config.putAll(request.options);
    reply.put("ignored", ignored);
    return config;
  }

  private static String assignors(String names) {
    return Stream.of(names.split("\\s*,\\s*"))
        .map(name -> "org.apache.kafka.clients.consumer." + ASSIGNORS.get(name))
        .collect(Collectors.joining(","));
  }

  private void send(Request request) {
    ProducerRecord<String, String> record =
        new ProducerRecord<>(request.topic, request.partition, request.key, request.value);
    for (List<String> header : request.headers) {
      record.headers().add(header.get(0), header.get(1).getBytes(StandardCharsets.UTF_8));
    }
    Thread caller = Thread.currentThread();
    producer.send(
        record,
        (metadata, e) -> {
          if (e == null) {
            write(Map.of("id", request.id, "offset", metadata.offset()));
            return;
          }
          Map<String, Object> error = new HashMap<>(describe("send", e));
          // If send() itself calls back with one of these two errors, it has not queued the record.
          if (Thread.currentThread() == caller) {
            boolean isTooLarge = e instanceof RecordTooLargeException;
            error.put("definite", isTooLarge || e instanceof TimeoutException);
            if (isTooLarge) error.put("code", "RECORD_TOO_LARGE");
          }
          write(Map.of("id", request.id, "error", error));
        });
  }

  private List<Map<String, Object>> poll(Request request) {
    List<Map<String, Object>> records = new ArrayList<>();
    for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(request.timeoutMs))) {
      Map<String, Object> record = placeOf(one.topic(), one.partition());
      record.put("offset", one.offset());
      record.put("key", one.key());
      record.put("value", one.value());
      records.add(record);
    }
    return records;
  }

  private static Map<String, Object> placeOf(String topic, int partition) {
    Map<String, Object> place = new LinkedHashMap<>();
    place.put("topic", topic);
    place.put("partition", partition);
    return place;
  }

  private static Map<String, Object> describe(String op, Exception e) {
    Throwable cause = e;
    while (cause.getClass() == KafkaException.class && cause.getCause() != null) cause = cause.getCause();
    String code = codeOf(cause);
    String recovery = op.endsWith("-transaction") && !(e instanceof TimeoutException) ? "abort" : "retry";
    if (FATAL.contains(code) || e instanceof IllegalStateException) recovery = "close";
    return Map.of("code", code, "message", String.valueOf(cause.getMessage()), "recovery", recovery);
  }

  private static String codeOf(Throwable e) {
    if (e instanceof TimeoutException) return "TIMEOUT";
    if (e instanceof CommitFailedException) return "COMMIT_FAILED";
    Errors error = Errors.forException(e);
    if (error.exception().getClass() == e.getClass()) return error.name();
    String name = e.getClass().getSimpleName().replace("Exception", "");
    return name.replaceAll("(?<=.)(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
  }

  private final class Listener implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      report("assigned", partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      report("revoked", partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      report("lost", partitions);
    }

    private void report(String event, Collection<TopicPartition> partitions) {
      List<Map<String, Object>> places = new ArrayList<>();
      for (TopicPartition one : partitions) places.add(placeOf(one.topic(), one.partition()));
      write(Map.of("event", event, "partitions", places));
    }
  }
}
