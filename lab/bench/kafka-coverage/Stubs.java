import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Writes a jar with copies of classes that have lost all methods that can decide something. Compared with these, every
 * line of those methods is a change. The arguments are CLASS_PATH JAR PATTERN, where PATTERN matches the paths of the class files.
 */
public final class Stubs {
  private Stubs() {}

  public static void main(String[] arguments) throws IOException {
    Pattern wanted = Pattern.compile(arguments[2]);
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
      for (String jar : arguments[0].split(":")) {
        try (ZipFile zip = new ZipFile(jar)) {
          for (ZipEntry entry : Collections.list(zip.entries())) {
            if (!entry.getName().endsWith(".class") || !wanted.matcher(entry.getName()).lookingAt()) continue;
            ZipEntry copy = new ZipEntry(entry.getName());
            copy.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
            out.putNextEntry(copy);
            out.write(stubOf(zip.getInputStream(entry).readAllBytes()));
          }
        }
      }
    }
  }

  private static byte[] stubOf(byte[] classFile) {
    ClassNode node = new ClassNode();
    new ClassReader(classFile).accept(node, 0);
    node.methods.removeIf(method -> !method.name.matches("<clinit>|toString|hashCode|equals"));
    ClassWriter writer = new ClassWriter(0);
    node.accept(writer);
    return writer.toByteArray();
  }
}
