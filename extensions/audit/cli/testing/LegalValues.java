import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints the extreme values that Kafka's definitions accept, in the form in which a broker reports them. */
public final class LegalValues {
  private static final String CANDIDATES =
      " -9223372036854775808 -2 0 0.0001 1 2147483647 9223372036854775807 TRUE false compact,compact";

  public static void main(String[] args) {
    LogConfig.configKeys().values().forEach(key -> print("topic", key));
    AbstractKafkaConfig.CONFIG_DEF.configKeys().values().forEach(key -> print("broker", key));
  }

  private static void print(String owner, ConfigDef.ConfigKey key) {
    List<String> candidates = new ArrayList<>(List.of(CANDIDATES.split(" ")));
    // A validator describes itself by its bounds or its choices.
    if (key.validator != null) candidates.addAll(List.of(key.validator.toString().split("[^\\w-]+")));
    for (String candidate : candidates) {
      try {
        Object value = ConfigDef.parseType(key.name, candidate, key.type);
        if (key.validator != null) key.validator.ensureValid(key.name, value);
        System.out.println(owner + " " + key.name + " " + ConfigDef.convertToString(value, key.type));
      } catch (ConfigException e) {
        // No broker would report this value.
      }
    }
  }
}
