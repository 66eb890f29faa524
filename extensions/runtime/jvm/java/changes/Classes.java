import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.ClassNode;

/** Reads class files, by internal name. */
final class Classes {
  private static final String SUFFIX = ".class";
  private static final String SHADED = "org/apache/kafka/shaded/";
  /** Gradle and Maven compile tests into these folders, next to the main classes. */
  private static final Pattern TEST_ROOT = Pattern.compile("(.*/)?(test|testFixtures|test-classes)/");

  private Classes() {}

  /** The first jar that has a class wins, as in a JVM. */
  static Map<String, byte[]> onClassPath(String classPath) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    for (String jar : classPath.split(":")) {
      try (ZipFile zip = new ZipFile(jar)) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          String file = entry.getName();
          if (!isClass(file)) continue;
          classes.putIfAbsent(file.substring(0, file.length() - SUFFIX.length()), zip.getInputStream(entry).readAllBytes());
        }
      }
    }
    return classes;
  }

  /** Reads a jar, or the class files at any depth of a folder. */
  static Map<String, byte[]> ofPatch(Path patch) throws IOException {
    if (!Files.isDirectory(patch)) return onClassPath(patch.toString());
    Map<String, byte[]> classes = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(patch, FileVisitOption.FOLLOW_LINKS)) {
      for (Path path : paths.sorted().toList()) {
        String file = patch.relativize(path).toString();
        if (!isClass(file)) continue;
        byte[] bytes = Files.readAllBytes(path);
        String name = nameOf(file, bytes);
        String root = file.substring(0, Math.max(0, file.length() - name.length() - SUFFIX.length()));
        if (TEST_ROOT.matcher(root).matches()) continue;
        byte[] other = classes.put(name, bytes);
        if (other != null && !Arrays.equals(other, bytes)) throw new IOException("the patch has two versions of " + dotted(name));
      }
    }
    return classes;
  }

  /** Kafka's build relocates some libraries when it packs the client jar. This does the same to a class that was not packed. */
  static byte[] shaded(byte[] classFile, Map<String, byte[]> release) {
    boolean[] isChanged = {false};
    ClassWriter writer = new ClassWriter(0);
    new ClassReader(classFile).accept(new ClassRemapper(writer, new Remapper() {
      @Override
      public String map(String name) {
        if (release.containsKey(name) || !release.containsKey(SHADED + name)) return name;
        isChanged[0] = true;
        return SHADED + name;
      }
    }), 0);
    return isChanged[0] ? writer.toByteArray() : classFile;
  }

  static Set<String> referencesOf(byte[] classFile) {
    Set<String> names = new TreeSet<>();
    new ClassReader(classFile).accept(new ClassRemapper(new ClassNode(), new Remapper() {
      @Override
      public String map(String name) {
        names.add(name);
        return name;
      }
    }), ClassReader.SKIP_DEBUG);
    return names;
  }

  static ClassNode parse(byte[] classFile) {
    ClassNode node = new ClassNode();
    new ClassReader(classFile).accept(node, 0);
    return node;
  }

  static boolean isKafka(String name) {
    return name.startsWith("kafka/") || name.startsWith("org/apache/kafka/") && !name.startsWith(SHADED);
  }

  static String dotted(String name) { return name.replace('/', '.'); }

  private static String nameOf(String file, byte[] bytes) throws IOException {
    try {
      return new ClassReader(bytes).getClassName();
    } catch (RuntimeException e) {
      throw new IOException(file + " is not a valid class file", e);
    }
  }

  private static boolean isClass(String file) {
    return file.endsWith(SUFFIX) && !file.startsWith("META-INF/") && !file.endsWith("-info" + SUFFIX);
  }
}
