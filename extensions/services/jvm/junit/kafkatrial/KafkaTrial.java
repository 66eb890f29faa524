package kafkatrial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Runs trials from JUnit or any other test runner: {@code
 * KafkaTrial.run("orders.yaml").seeds(100).toHold()}.
 *
 * <p>An unmet expectation throws an {@link AssertionError} with the seed and the command that
 * reproduces it. A trial that cannot run throws an {@link IllegalStateException}.
 *
 * <p>This class runs {@code trial campaign}. It uses the program in the system property {@code
 * kafkatrial.command}, or else the one in the nearest {@code node_modules}, or else the one on the
 * {@code PATH}.
 */
public final class KafkaTrial {
  /** Exit codes up to this one are verdicts. */
  private static final int LAST_VERDICT = 3;

  private final String seeds;
  private final List<String> words;

  private KafkaTrial(String seeds, List<String> words) {
    this.seeds = seeds;
    this.words = words;
  }

  /**
   * Selects a scenario by name or path. Given an application instead, it runs two instances under
   * kills, pauses and partitions.
   */
  public static KafkaTrial run(String scenario) {
    return new KafkaTrial("1..1", List.of(scenario));
  }

  /** Runs seeds 1 to {@code count}. The default is one seed. */
  public KafkaTrial seeds(int count) {
    return seeds(1, count);
  }

  public KafkaTrial seeds(long first, long last) {
    if (last < first) throw new IllegalArgumentException("seeds: expected at least one");
    return new KafkaTrial(first + ".." + last, words);
  }

  /** Overrides a scenario field or Kafka setting, like {@code --set}. */
  public KafkaTrial set(String key, Object value) {
    return with("--set", key + "=" + value);
  }

  /** Adds options for {@code trial campaign}, such as {@code with("--kafka", "4.4")}. */
  public KafkaTrial with(String... options) {
    List<String> all = new ArrayList<>(words);
    all.addAll(List.of(options));
    return new KafkaTrial(seeds, all);
  }

  /** Expects every seed to pass. An inconclusive trial does not count as a pass. */
  public void toHold() {
    expect("every seed to hold");
  }

  /**
   * Expects every seed to pass without losing an acknowledged record, even where Kafka allows the
   * loss.
   */
  public void toLoseNothing() {
    with("--fail-on", "loss").expect("no record to be lost");
  }

  public void toDuplicateNothing() {
    with("--fail-on", "duplicate").expect("no record to be written twice");
  }

  public void toKeepOrder() {
    with("--fail-on", "reorder").expect("records to keep their order");
  }

  public void toSkipNothing() {
    with("--fail-on", "skip").expect("no record to be skipped");
  }

  public void toStayAvailable(Duration exceptFor) {
    String limit = exceptFor.toMillis() + "ms";
    with("--fail-on", "unavailable>" + limit).expect("no outage of more than " + limit);
  }

  /** Expects the first failing seed to violate this check. Returns the description of the violation. */
  public String toViolate(String check) {
    Result result = campaign();
    String prefix = check + ": ";
    return result.failures.stream()
        .flatMap(String::lines)
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElseThrow(() -> result.unlike("some seed to violate " + check));
  }

  private void expect(String what) {
    Result result = campaign();
    if (result.code != 0 || !result.failures.isEmpty()) throw result.unlike(what);
  }

  private record Result(int code, String printed, List<String> failures) {
    AssertionError unlike(String expected) {
      return new AssertionError("expected " + expected + "\n" + (failures.isEmpty() ? printed : failures.get(0)));
    }
  }

  private Result campaign() {
    try {
      Path folder = Files.createTempDirectory("kafka-trial");
      Path printed = folder.resolve("printed"), report = folder.resolve("report.xml");
      try {
        List<String> command = new ArrayList<>(List.of(program(), "campaign", "--seeds", seeds, "--bail", "1"));
        command.addAll(with("--junit", report.toString()).words);
        int code = await(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(printed.toFile()));
        String text = Files.readString(printed).strip();
        if (code > LAST_VERDICT || !Files.exists(report)) throw new IllegalStateException(text);
        return new Result(code, text, failuresIn(report));
      } finally {
        for (Path path : List.of(printed, report, folder)) Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int await(ProcessBuilder builder) {
    // Run the application on the same Java as the tests.
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("NO_COLOR", "1");
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new IllegalStateException("install kafka-trial, or set the property kafkatrial.command: " + e.getMessage(), e);
    }
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the trial was interrupted", e);
    }
  }

  private static String program() {
    String named = System.getProperty("kafkatrial.command");
    if (named != null) return named;
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      Path installed = folder.resolve("node_modules/.bin/trial");
      if (Files.exists(installed)) return installed.toString();
    }
    return "trial";
  }

  private static List<String> failuresIn(Path report) throws IOException {
    try {
      NodeList found = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder()
          .parse(report.toFile()).getElementsByTagName("failure");
      List<String> failures = new ArrayList<>();
      for (int i = 0; i < found.getLength(); i++) failures.add(found.item(i).getTextContent());
      return failures;
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot read the trial's report", e);
    }
  }
}
