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
 * Runs Kafka's own tools sequentially in one JVM, because starting a JVM for each takes a second or
 * two.
 *
 * Each request is a tab-separated line on standard input: the tool's input in Base64, its class and
 * its arguments. Each response on standard output has the exit code, then stdout and stderr in
 * Base64.
 */
public class Originals {
    /** Thrown instead of exiting the JVM. */
    private static class Exited extends Error {
        Exited() {
            super(null, null, false, false);
        }
    }

    /**
     * Only the first exit counts, because some tools catch everything, including their own exit,
     * and exit again.
     */
    private static volatile Integer exitCode;

    /** Output length at the first exit. Anything later is noise about the exit itself. */
    private static volatile int earlierOutput;

    public static void main(String[] args) throws Exception {
        PrintStream responses = System.out;
        // Scala's console caches the first streams it sees, so keep the same streams and reset
        // their contents.
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        List<Runnable> hooks = new ArrayList<>();
        Exit.setExitProcedure((code, message) -> {
            if (exitCode == null) {
                exitCode = code;
                earlierOutput = err.size();
            }
            throw new Exited();
        });
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = requests.readLine()) != null; ) {
            String[] toolArgs = line.split("\t", -1);
            String[] arguments = Arrays.copyOfRange(toolArgs, 2, toolArgs.length);
            System.setIn(new ByteArrayInputStream(Base64.getDecoder().decode(toolArgs[0])));
            exitCode = null;
            int code = run(toolArgs[1], arguments);
            for (Runnable hook : hooks) hook.run();
            hooks.clear();
            System.out.flush();
            int output = exitCode == null ? err.size() : earlierOutput;
            responses.println(code + "\t" + encoded(out, out.size()) + "\t" + encoded(err, output));
            responses.flush();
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
