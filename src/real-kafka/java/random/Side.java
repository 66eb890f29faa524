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
 * Kafka's side of a comparison by random steps. A run is a line {@code run ...}, then a line for each step: the
 * step, what the model answers, the model's state, with tabs between. {@code end} gets the one line of an answer:
 * {@code same}, or the number of the first step that differs with Kafka's answer and state.
 */
public final class Side {
  /** Classes of Kafka that take one step at a time. */
  public interface Subject {
    /** The answer to one request. What it throws is an answer, too, and ends the run. */
    String decide(Step step) throws Exception;

    String state();

    default void close() {}
  }

  private Side() {}

  public static void serve(Function<Step, Subject> create) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8), 1 << 16);
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    System.setOut(System.err);
    // Unconfigured, it would put every debug message together, for nobody.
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
        String said = take(subject, new Step(line.substring(0, tab)));
        if (!isSame(said, line, tab + 1)) difference = step + "\t" + said;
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

  /** Of a fault the words count for nothing: the model has words of its own. */
  private static boolean isSame(String said, String line, int from) {
    if (said.startsWith("fault\t")) return line.startsWith("fault\t", from);
    return line.length() - from == said.length() && line.startsWith(said, from);
  }
}
