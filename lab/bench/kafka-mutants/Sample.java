import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.pitest.classinfo.ClassName;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/**
 * Draws a seeded sample of PIT's mutants. The arguments are CLASS_PATH FOLDER PATTERN SIZE SEED, where PATTERN matches
 * the paths of class files. FOLDER/N gets mutant N alone, and FOLDER/all gets all of them, each behind a switch.
 * FOLDER/sample.tsv has the size of the population, followed by the probe and description of each mutant.
 */
public final class Sample {
  /** PIT's other default mutators empty out values that the code then trips over. */
  private static final List<String> MUTATORS = List.of(
      "CONDITIONALS_BOUNDARY", "NEGATE_CONDITIONALS", "INCREMENTS", "MATH", "VOID_METHOD_CALLS", "TRUE_RETURNS", "FALSE_RETURNS");
  /** These methods, and calls of loggers and metrics, decide nothing. */
  private static final Pattern NO_DECISION = Pattern.compile("<clinit>|toString|hashCode|equals|product.*|canEqual");
  private static final Pattern LOGGING = Pattern.compile("::(trace|debug|info|warn|error|mark)$|Metrics::|Sensor::");

  private Sample() {}

  public static void main(String[] arguments) throws IOException {
    Map<String, byte[]> classes = read(arguments[0]);
    GregorMutater mutater = new GregorMutater(name -> bytesOf(name.replace('.', '/'), classes),
        method -> !NO_DECISION.matcher(method.getName()).matches(), Mutator.fromStrings(MUTATORS));
    Pattern wanted = Pattern.compile(arguments[2]);
    List<MutationDetails> all = new ArrayList<>();
    for (String name : classes.keySet()) {
      if (wanted.matcher(name).lookingAt()) all.addAll(mutater.findMutations(ClassName.fromString(name)));
    }
    all.removeIf(mutant -> LOGGING.matcher(mutant.getDescription()).find());
    OtherGroups others = new OtherGroups(classes);
    all.removeIf(mutant -> others.has(mutant.getClassName().asInternalName(), mutant.getMethod() + mutant.getId().getLocation().getMethodDesc()));
    Collections.shuffle(all, new Random(arguments[4].hashCode()));

    StringBuilder table = new StringBuilder(all.size() + "\n");
    Map<String, SwitchedClass> switched = new TreeMap<>();
    for (int number = 1; number <= Integer.parseInt(arguments[3]); number++) {
      MutationDetails mutant = all.get(number - 1);
      String name = mutant.getClassName().asInternalName();
      byte[] mutated = mutater.getMutation(mutant.getId()).getBytes();
      write(Path.of(arguments[1], Integer.toString(number), name + ".class"), mutated);
      int probe = switched.computeIfAbsent(name, key -> new SwitchedClass(classes.get(key))).add(number, mutant, mutated);
      table.append("%d\t%s.%s:%d %s\n".formatted(probe, name, mutant.getMethod(), mutant.getLineNumber(), mutant.getDescription()));
    }
    for (String name : switched.keySet()) write(Path.of(arguments[1], "all", name + ".class"), switched.get(name).toBytes());
    Files.writeString(Path.of(arguments[1], "sample.tsv"), table);
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }

  /** PIT also asks for the JDK's classes, to compute stack map frames. */
  private static Optional<byte[]> bytesOf(String name, Map<String, byte[]> classes) {
    if (classes.containsKey(name)) return Optional.of(classes.get(name));
    try (var in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Map<String, byte[]> read(String classPath) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    for (String jar : classPath.split(":")) {
      try (ZipFile zip = new ZipFile(jar)) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          if (!entry.getName().endsWith(".class")) continue;
          classes.putIfAbsent(entry.getName().replaceAll("\\.class$", ""), zip.getInputStream(entry).readAllBytes());
        }
      }
    }
    return classes;
  }
}
