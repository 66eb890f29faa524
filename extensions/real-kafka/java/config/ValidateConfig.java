import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Gives complete files to a release's KafkaConfig. It loads the classes that they name, but configures none, because
 * an authorizer would connect to the user's ZooKeeper. ../../runbook/validation.ts writes its input and reads its output.
 */
public final class ValidateConfig {
  /** The settings that KafkaConfig takes as text, and the interface of the classes that a server loads for each. */
  private static final Map<String, String> PLUGINS = Map.of(
      "authorizer.class.name", "org.apache.kafka.server.authorizer.Authorizer",
      "replica.selector.class", "org.apache.kafka.common.replica.ReplicaSelector",
      "metric.reporters", "org.apache.kafka.common.metrics.MetricsReporter",
      "kafka.metrics.reporters", "kafka.metrics.KafkaMetricsReporter");
  /** Before 3.0, an authorizer may implement this instead. */
  private static final String FORMER_AUTHORIZER = "kafka.security.auth.Authorizer";

  private static final String STORAGE_MANAGER = "remote.log.storage.manager.class.name";
  /** Only the releases with tiered storage have this class. */
  private static final String REMOTE_FETCH = "org.apache.kafka.storage.internals.log.RemoteStorageFetchInfo";

  private final Properties file = new Properties();
  private final List<String> result = new ArrayList<>();

  /** Each line of input is a file, encoded like a URL's query. The argument is the value that stands for an unknown one. */
  public static void main(String[] arguments) throws Exception {
    Class<?> companion = Class.forName("kafka.server.KafkaConfig$");
    Field field = companion.getDeclaredField("configDef");
    field.setAccessible(true);
    ConfigDef definitions = (ConfigDef) field.get(companion.getField("MODULE$").get(null));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      ValidateConfig validation = new ValidateConfig(line);
      validation.run(definitions, arguments[0]);
      System.out.println("RESULT " + String.join("&", validation.result));
    }
    System.exit(0);
  }

  private ValidateConfig(String query) {
    for (String pair : query.split("&")) {
      String[] parts = pair.split("=", 2);
      file.put(URLDecoder.decode(parts[0], StandardCharsets.UTF_8), URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    }
  }

  private void run(ConfigDef definitions, String unknownValue) {
    // KafkaConfig accepts this, and RemoteLogManager then fails to start.
    boolean hasRemoteStorage = Boolean.parseBoolean(file.getProperty("remote.log.storage.system.enable"));
    boolean isBroker = !"controller".equals(file.getProperty("process.roles"));
    if (hasRemoteStorage && isBroker && find(REMOTE_FETCH) != null && !file.containsKey(STORAGE_MANAGER))
      report("error", "remote.log.storage.system.enable=true needs " + STORAGE_MANAGER);
    for (String name : new TreeSet<>(file.stringPropertyNames())) {
      ConfigDef.ConfigKey key = definitions.configKeys().get(name);
      boolean isUnknown = file.getProperty(name).equals(unknownValue);
      if (key == null) {
        report("undefined", name);
        if (isUnknown) file.remove(name);
      } else if (isUnknown) {
        if (key.type != ConfigDef.Type.PASSWORD) skip(name);
      } else if (key.type == ConfigDef.Type.CLASS || PLUGINS.containsKey(name)) loadClasses(name);
    }
    try {
      KafkaConfig.fromProps(file, false);
    } catch (RuntimeException e) {
      boolean isClear = e instanceof ConfigException || e.getClass() == IllegalArgumentException.class;
      report("error", isClear ? e.getMessage() : e.toString());
    }
  }

  private void loadClasses(String setting) {
    for (String name : file.getProperty(setting).trim().split("\\s*,\\s*")) {
      if (name.isEmpty()) continue;
      Class<?> plugin = find(name);
      if (plugin == null && !name.matches("(org\\.apache\\.)?kafka\\..*")) skip(setting);
      else if (plugin == null) {
        report("error", setting + ": this release has no class " + name);
        file.remove(setting);
      } else if (PLUGINS.containsKey(setting)) {
        Class<?> wanted = find(PLUGINS.get(setting));
        Class<?> former = find(FORMER_AUTHORIZER);
        boolean fits = wanted == null || wanted.isAssignableFrom(plugin) || former != null && former.isAssignableFrom(plugin);
        if (!fits) report("error", setting + ": " + name + " does not implement " + wanted.getName());
      }
    }
  }

  private static Class<?> find(String name) {
    try {
      return Class.forName(name, false, ValidateConfig.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      return null;
    }
  }

  private void skip(String setting) {
    file.remove(setting);
    report("skipped", setting);
  }

  private void report(String kind, String text) { result.add(kind + "=" + URLEncoder.encode(text, StandardCharsets.UTF_8)); }
}
