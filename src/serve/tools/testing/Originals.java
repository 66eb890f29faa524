import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.utils.Exit;

/**
 * Kafka's own command lines, one after the other in one JVM, since a start of their own takes each a second or two.
 *
 * Asked on standard input: a line with the input in Base64, the class and its arguments, tabs between them. Answered on
 * standard output: exit code, output and errors in Base64.
 */
public class Originals {
    /** Ends a command where it would have ended the JVM. */
    private static class Exited extends Error {
        Exited() {
            super(null, null, false, false);
        }
    }

    /** The first one counts: some commands catch everything, also their own end, and exit again. */
    private static volatile Integer exitCode;

    /** What it had said by then; complaints about the end itself come after that. */
    private static volatile int saidBefore;

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        // Scala's console keeps the streams that it finds first, so they stay, and what is behind them changes.
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        List<Runnable> hooks = new ArrayList<>();
        Exit.setExitProcedure((code, message) -> {
            if (exitCode == null) {
                exitCode = code;
                saidBefore = err.size();
            }
            throw new Exited();
        });
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = questions.readLine()) != null; ) {
            String[] words = line.split("\t", -1);
            String[] arguments = Arrays.copyOfRange(words, 2, words.length);
            System.setIn(new ByteArrayInputStream(Base64.getDecoder().decode(words[0])));
            exitCode = null;
            int code = run(words[1], arguments);
            for (Runnable hook : hooks) hook.run();
            hooks.clear();
            System.out.flush();
            int said = exitCode == null ? err.size() : saidBefore;
            answers.println(code + "\t" + encoded(out, out.size()) + "\t" + encoded(err, said));
            answers.flush();
            out.reset();
            err.reset();
        }
    }

    private static int run(String name, String[] arguments) throws Exception {
        try {
            Class.forName(name).getMethod("main", String[].class).invoke(null, (Object) arguments);
            return exitCode == null ? 0 : exitCode;
        } catch (InvocationTargetException e) {
            if (exitCode != null) return exitCode;
            e.getCause().printStackTrace();
            return 1;
        }
    }

    private static String encoded(ByteArrayOutputStream bytes, int length) {
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.toByteArray(), length));
    }
}
