package relay;

import java.util.Properties;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs Kafka's Java clients with the protocol named by the argument. Most modes copy each record
 * from `orders` to `done`.
 */
public final class Main {
  static final String GROUP = "relay";
  static final String NAME = System.getenv("HOSTNAME");

  public static void main(String[] args) {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    try {
      switch (args[0]) {
        case "consumer-group" -> ConsumerGroup.run();
        case "share-group" -> ShareGroup.run();
        case "transactions" -> Transactions.run();
        case "streams-group" -> StreamsGroup.run();
        case "compression" -> Compression.run();
        default -> throw new IllegalArgumentException("unknown protocol " + args[0]);
      }
    } catch (Exception error) {
      // Exit, so that the supervisor restarts the process.
      error.printStackTrace();
      System.exit(1);
    }
  }

  /** Returns the common client settings plus `own`, which holds alternating keys and values. */
  static Properties settings(String... own) {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    settings.put("request.timeout.ms", "5000");
    for (String part : new String[] {"key", "value"}) {
      settings.put(part + ".serializer", StringSerializer.class);
      settings.put(part + ".deserializer", StringDeserializer.class);
    }
    for (int i = 0; i < own.length; i += 2) settings.put(own[i], own[i + 1]);
    return settings;
  }
}
