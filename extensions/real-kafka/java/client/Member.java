import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A group member that polls, processes and commits. On SIGTERM it leaves the group gracefully. */
final class Member implements ConsumerRebalanceListener {
  private final List<Object> events = new ArrayList<>();
  private final Thread loop;
  private volatile boolean stopping;

  Member(Properties settings, List<String> topics, String commit, long workMs) {
    loop = new Thread(() -> {
      try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(topics, this);
        while (!stopping) round(consumer, commit, workMs);
      }
    });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      stopping = true;
      try {
        loop.join(20_000);
      } catch (InterruptedException ended) {
        // The process is exiting.
      }
    }));
    loop.start();
  }

  private void round(KafkaConsumer<String, String> consumer, String commit, long workMs) {
    try {
      var polled = consumer.poll(Duration.ofMillis(100));
      if (commit.equals("before") && !polled.isEmpty()) consumer.commitSync();
      for (ConsumerRecord<String, String> record : polled) {
        if (workMs > 0) Thread.sleep(workMs);
        addEvent(Map.of("change", "processed", "topic", record.topic(), "partition", record.partition(),
            "offset", record.offset(), "value", String.valueOf(record.value())));
      }
      if (commit.equals("after") && !polled.isEmpty()) consumer.commitSync();
    } catch (CommitFailedException failed) {
      addEvent(Map.of("change", "failed", "error", "COMMIT_FAILED"));
    } catch (KafkaException failed) {
      addEvent(Map.of("change", "failed", "error", Errors.forException(failed).name()));
    } catch (InterruptedException ended) {
      stopping = true;
    }
  }

  private void addEvent(Object what) {
    synchronized (events) {
      events.add(what);
    }
  }

  List<Object> takeEvents() {
    synchronized (events) {
      var taken = new ArrayList<>(events);
      events.clear();
      return taken;
    }
  }

  private void changed(String change, Collection<TopicPartition> partitions) {
    addEvent(Map.of("change", change, "partitions", Groups.places(partitions)));
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    changed("assigned", partitions);
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    changed("revoked", partitions);
  }

  @Override
  public void onPartitionsLost(Collection<TopicPartition> partitions) {
    changed("lost", partitions);
  }
}
