import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Adds a probe to the start of each of Kafka's methods, and writes the files that ../../../changed-classes.ts reads. */
public final class MethodProbes {
  private static final String PROBES = "kafkatrial/changes/Probes";

  private MethodProbes() {}

  /** The arguments are Kafka's class path, the jar of the classes in ../node, and the output folder. */
  public static void main(String[] arguments) throws IOException {
    List<String> methods = new ArrayList<>();
    Map<String, byte[]> classes = Classes.onClassPath(arguments[1]);
    Classes.onClassPath(arguments[0]).forEach((name, classFile) -> {
      if (Classes.isKafka(name)) classes.put(name, instrument(Classes.parse(classFile), methods));
    });
    Path jar = Path.of(arguments[2], "classes.jar");
    try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      for (var entry : classes.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey() + ".class"));
        zip.write(entry.getValue());
      }
    }
    Files.writeString(jar.resolveSibling("methods.txt"), String.join("\n", methods));
  }

  /** A method's probe is its position in `methods`. */
  private static byte[] instrument(ClassNode owner, List<String> methods) {
    for (MethodNode method : owner.methods) {
      if (method.instructions.size() == 0) continue;
      method.instructions.insert(new MethodInsnNode(Opcodes.INVOKESTATIC, PROBES, "hit", "(I)V"));
      method.instructions.insert(new LdcInsnNode(methods.size()));
      method.maxStack = Math.max(1, method.maxStack);
      methods.add(Classes.dotted(owner.name) + "." + method.name + method.desc);
    }
    ClassWriter writer = new ClassWriter(0);
    owner.accept(writer);
    return writer.toByteArray();
  }
}
