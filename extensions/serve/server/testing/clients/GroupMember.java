import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member with group.protocol=consumer. Arguments: bootstrap servers, topic, record count. */
public final class GroupMember implements ConsumerRebalanceListener {
  public static void main(String[] args) {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", args[1], "group.protocol", "consumer",
        "auto.offset.reset", "earliest", "enable.auto.commit", false, "max.poll.records", 1);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(args[1]), new GroupMember());
      for (int read = 0; read < Integer.parseInt(args[2]); ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          consumer.commitSync();
          System.out.println("read " + record.value());
          read++;
        }
      }
    }
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    System.out.println("assigned " + partitions.size());
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
}
