import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Finds the classes that a patch or a build changes, adds probes to them, and writes the files that ../../changed-classes.ts reads. */
public final class Changes {
  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2020, 1, 1, 0, 0);
  /** A class file's major version is its Java version plus this. */
  private static final int VERSION_OFFSET = 44;
  /** Redefined methods are interpreted, so a full warm-up pays off if more classes have changed. */
  private static final int MAX_REDEFINED = 50;

  private final Map<String, byte[]> release;
  /** The release with the patch applied. */
  private final Map<String, byte[]> running;
  /** The classes that replace the release's, and those that it lacks. */
  private final Map<String, byte[]> replaced = new TreeMap<>(), added = new TreeMap<>();
  private final List<ClassChange> patched = new ArrayList<>();

  private Changes(Map<String, byte[]> release) {
    this.release = release;
    running = new TreeMap<>(release);
  }

  /**
   * The arguments are the class path that the nodes run, the patch, the base's class path, the jar of the classes in
   * ./node, and the output folder. Either the patch or the base may be empty.
   */
  public static void main(String[] arguments) {
    try {
      Changes changes = new Changes(Classes.onClassPath(arguments[0]));
      if (!arguments[1].isEmpty()) changes.apply(Classes.ofPatch(Path.of(arguments[1])));
      Map<String, byte[]> base = arguments[2].isEmpty() ? changes.release : Classes.onClassPath(arguments[2]);
      changes.write(changes.since(base), Classes.onClassPath(arguments[3]), Path.of(arguments[4]));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private void apply(Map<String, byte[]> patch) throws IOException {
    if (patch.isEmpty()) throw new IOException("the patch has no class files");
    for (String name : patch.keySet()) {
      if (Arrays.equals(release.get(name), patch.get(name))) continue;
      checkVersion(name, patch.get(name));
      byte[] classFile = Classes.shaded(patch.get(name), release);
      if (release.containsKey(name)) {
        ClassChange change = new ClassChange(release.get(name), classFile);
        if (change.isEmpty()) continue;
        classFile = change.withOldLambdaNames(classFile);
        patched.add(new ClassChange(release.get(name), classFile));
      }
      (release.containsKey(name) ? replaced : added).put(name, classFile);
      running.put(name, classFile);
    }
    if (added.size() == patch.size()) throw new IOException("the patch changes nothing, because Kafka has none of its classes");
    if (patched.isEmpty()) throw new IOException("the patch changes nothing, because its classes have the same code as Kafka's");
  }

  private static void checkVersion(String name, byte[] classFile) throws IOException {
    int needed = (classFile[7] & 0xff) - VERSION_OFFSET, available = Runtime.version().feature();
    if (needed > available) throw new IOException(Classes.dotted(name) + " needs Java " + needed + ", and this is Java " + available);
  }

  /** A new class only counts if changed code refers to it, because a full build also has Streams, Connect and the tools. */
  private List<ClassChange> since(Map<String, byte[]> base) throws IOException {
    List<ClassChange> changes = new ArrayList<>();
    running.forEach((name, classFile) -> {
      if (!isOwn(name) || !base.containsKey(name) || Arrays.equals(base.get(name), classFile)) return;
      ClassChange change = new ClassChange(base.get(name), classFile);
      if (!change.isEmpty()) changes.add(change);
    });
    if (changes.isEmpty()) throw new IOException("nothing has changed, because Kafka's classes have the same code as the base's");
    Set<String> seen = new HashSet<>(base.keySet());
    for (int i = 0; i < changes.size(); i++) {
      for (String name : Classes.referencesOf(running.get(changes.get(i).name))) {
        if (isOwn(name) && running.containsKey(name) && seen.add(name)) changes.add(new ClassChange(null, running.get(name)));
      }
    }
    return changes;
  }

  /** False for libraries, unless the patch has their classes. */
  private boolean isOwn(String name) { return Classes.isKafka(name) || replaced.containsKey(name) || added.containsKey(name); }

  private void write(List<ClassChange> measured, Map<String, byte[]> launcher, Path into) throws IOException {
    Initializers initializers = new Initializers(running);
    Instrumenter instrumenter = new Instrumenter(initializers);
    for (ClassChange change : measured) {
      (release.containsKey(change.name) ? replaced : added).put(change.name, instrumenter.instrument(change));
    }
    Map<String, byte[]> all = new TreeMap<>(), redefining = new TreeMap<>();
    for (Map<String, byte[]> classes : List.of(launcher, added)) classes.forEach((name, bytes) -> all.put(name + ".class", bytes));
    redefining.putAll(all);
    replaced.forEach((name, bytes) -> {
      all.put(name + ".class", bytes);
      redefining.put("redefined/" + Classes.dotted(name), bytes);
    });
    redefining.put("redefined.txt", Classes.dotted(String.join("\n", replaced.keySet())).getBytes(StandardCharsets.UTF_8));
    writeJar(into.resolve("classes.jar"), all);
    writeJar(into.resolve("redefining.jar"), redefining);
    Files.writeString(into.resolve("methods.tsv"), instrumenter.table);
    Files.writeString(into.resolve("obstacle.txt"), obstacle(initializers));
  }

  /** Returns why a JVM that has already run the release cannot take the changes, or an empty string. */
  private String obstacle(Initializers initializers) {
    for (ClassChange change : patched) {
      if (change.structure() != null) return "it changes " + change.structure() + " of " + Classes.dotted(change.name);
      for (String method : change.redefinedMethods().toList()) {
        String caller = initializers.callerOf(change.name, method);
        if (caller != null) return "it changes code that runs in the static initializer of " + Classes.dotted(caller);
      }
    }
    return replaced.size() > MAX_REDEFINED ? "it changes " + replaced.size() + " classes" : "";
  }

  private static void writeJar(Path path, Map<String, byte[]> files) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(path))) {
      for (var file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(FIXED_TIME);
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
  }
}
