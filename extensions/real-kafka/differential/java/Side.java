package trial;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;

/**
 * Kafka's side of a differential test. A run is a line {@code run ...}, then one line per step with
 * three tab-separated fields: the step, the model's response and the model's state. The reply to
 * {@code end} is {@code same}, or the number of the first step that differs, with Kafka's response
 * and state.
 */
public final class Side {
  /** A set of Kafka classes that executes one step at a time. */
  public interface Subject {
    /**
     * Returns the response to one request. An exception also counts as a response, and ends the
     * run.
     */
    String decide(Step step) throws Exception;

    String state();

    default void close() {}
  }

  private Side() {}

  public static void serve(Function<Step, Subject> create) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8), 1 << 16);
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    System.setOut(System.err);
    // Without configuration, Log4j would format every debug message and then discard it.
    Logger.getRootLogger().setLevel(Level.OFF);
    SeededRandomness.install();
    Subject subject = null;
    int step = 0;
    String difference = null;
    for (String line; (line = in.readLine()) != null; ) {
      if (line.startsWith("run")) {
        SeededRandomness.restart();
        subject = create.apply(new Step(line));
        step = 0;
        difference = null;
      } else if (line.equals("end")) {
        subject.close();
        out.println(difference == null ? "same" : difference);
        out.flush();
      } else if (difference == null) {
        int tab = line.indexOf('\t');
        String output = take(subject, new Step(line.substring(0, tab)));
        if (!isSame(output, line, tab + 1)) difference = step + "\t" + output;
        step++;
      }
    }
  }

  private static String take(Subject subject, Step step) {
    try {
      return subject.decide(step) + "\t" + subject.state();
    } catch (Throwable error) {
      var trace = new StringWriter();
      error.printStackTrace(new PrintWriter(trace));
      return "fault\t" + trace.toString().replaceAll("\\s+", " ");
    }
  }

  /** The text of an exception is not compared, because the model uses its own wording. */
  private static boolean isSame(String output, String line, int from) {
    if (output.startsWith("fault\t")) return line.startsWith("fault\t", from);
    return line.length() - from == output.length() && line.startsWith(output, from);
  }
}
