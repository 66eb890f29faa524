package orders;

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts orders by the last digit of their ID, in a local RocksDB store. */
public class Counter {
  public static void main(String[] args) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    settings.put("application.id", "counter");
    settings.put("processing.guarantee", System.getenv().getOrDefault("GUARANTEE", "exactly_once_v2"));
    settings.put("commit.interval.ms", 1000);
    settings.put("session.timeout.ms", 10_000);
    settings.put("replication.factor", 3);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);

    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("orders")
        .groupBy((id, order) -> id.substring(id.length() - 1))
        .count(Materialized.as("counts"))
        .toStream()
        .mapValues(count -> count.toString())
        .to("counts");

    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    // Exit on a fatal error, so that the supervisor restarts the process.
    streams.setStateListener((state, before) -> {
      if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
