import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Takes one cluster through what trials do: writes, groups, transactions, cleaning and restarts. */
final class Load {
  private static final String BOOTSTRAP = "localhost:9001,localhost:9002,localhost:9003";
  private static final List<String> TOPICS = List.of("plain", "small", "compact");
  private static final int STEPS = 4;

  private final KafkaProducer<String, String> producer = producer(settings());
  private final KafkaProducer<String, String> transactional = producer(settings("transactional.id", "warm-up"));
  private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();

  private Load(int version) {
    consumers.add(consumer(settings("group.id", "classic", "isolation.level", "read_committed")));
    if (version >= 4) consumers.add(consumer(settings("group.id", "consumer", "group.protocol", "consumer")));
    for (var consumer : consumers) consumer.subscribe(TOPICS);
    transactional.initTransactions();
  }

  /** `version` is Kafka's major version. `records` are written after each restart. */
  static void run(Nodes nodes, int version, String segmentBytes, int records, IntConsumer progress) throws Exception {
    nodes.start(Stream.concat(Nodes.SERVERS.stream(), Nodes.BROKERS.stream()).toList());
    try (Admin admin = Admin.create(settings())) {
      createTopics(admin, segmentBytes);
      Load load = new Load(version);
      load.write(20);
      for (int step = 0; step < STEPS; step++) {
        progress.accept(100 * (step + 2) / (STEPS + 2));
        disturb(nodes, step);
        load.write(records);
        admin.electLeaders(ElectionType.PREFERRED, null);
        admin.describeTopics(TOPICS);
        admin.deleteRecords(Map.of(new TopicPartition("plain", 0), RecordsToDelete.beforeOffset(step)));
      }
      load.close();
    }
    nodes.stop(Nodes.BROKERS);
    nodes.stop(Nodes.SERVERS);
  }

  private static void createTopics(Admin admin, String segmentBytes) throws Exception {
    while (admin.describeCluster().nodes().get().size() < Nodes.BROKERS.size()) Thread.sleep(100);
    admin.createTopics(List.of(
        topic("plain", Map.of("min.insync.replicas", "2")),
        topic("small", Map.of(segmentBytes, "2000", "retention.ms", "3000")),
        topic("compact", Map.of(segmentBytes, "2000", "cleanup.policy", "compact")))).all().get();
  }

  /** An even step stops a broker. An odd step starts it again, and restarts a server. */
  private static void disturb(Nodes nodes, int step) throws Exception {
    List<String> broker = List.of(Nodes.BROKERS.get(step / 2)), server = List.of(Nodes.SERVERS.get(step / 2));
    if (step % 2 == 0) {
      nodes.stop(broker);
      // Without this file, the broker recovers its logs as it does after a crash.
      if (step == 0) Files.deleteIfExists(Path.of(nodes.folder, broker.get(0), "logs", ".kafka_cleanshutdown"));
    } else {
      nodes.start(broker);
      nodes.stop(server);
      nodes.start(server);
    }
  }

  private void write(int records) {
    for (int i = 0; i < records; i++) {
      producer.send(new ProducerRecord<>(TOPICS.get(i % TOPICS.size()), "key" + i % 7, "value" + i));
      consumers.get(0).poll(Duration.ofMillis(20));
      if (i % 20 != 0) continue;
      for (var consumer : consumers) {
        consumer.poll(Duration.ofMillis(1));
        consumer.commitAsync();
      }
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>("plain", "key", "value"));
      transactional.flush();
      if (i % 60 == 0) transactional.abortTransaction();
      else transactional.commitTransaction();
    }
  }

  private void close() {
    for (var consumer : consumers) consumer.close();
    transactional.close();
    producer.close();
  }

  private static NewTopic topic(String name, Map<String, String> settings) {
    return new NewTopic(name, 2, (short) 3).configs(settings);
  }

  private static Properties settings(String... pairs) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", BOOTSTRAP);
    for (int i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
    return settings;
  }

  private static KafkaProducer<String, String> producer(Properties settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(Properties settings) {
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
