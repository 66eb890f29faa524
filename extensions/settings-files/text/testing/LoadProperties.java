import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Properties;
import java.util.StringJoiner;

/**
 * Loads files as Kafka's {@code Utils.loadProps} does. Each line of the input is a file in Base64, and each line
 * of the output is a JSON object with its properties, or null if Java rejects it.
 */
public final class LoadProperties {
  private LoadProperties() {}

  public static void main(String[] args) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      System.out.println(load(Base64.getDecoder().decode(line)));
    }
  }

  private static String load(byte[] file) throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new ByteArrayInputStream(file));
    } catch (IllegalArgumentException malformedEscape) {
      return "null";
    }
    StringJoiner json = new StringJoiner(",", "{", "}");
    for (String name : properties.stringPropertyNames()) {
      json.add(quoted(name) + ":" + quoted(properties.getProperty(name)));
    }
    return json.toString();
  }

  private static String quoted(String text) {
    StringBuilder json = new StringBuilder("\"");
    for (char character : text.toCharArray()) {
      json.append("\\u").append(Integer.toHexString(0x10000 | character), 1, 5);
    }
    return json.append('"').toString();
  }
}
