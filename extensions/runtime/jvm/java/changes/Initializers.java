import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Finds the methods that Kafka's static initializers call. Their results are part of a warm image, so a change
 * to them would have no effect there. Calls through an interface, an override or a lambda are not followed.
 */
final class Initializers {
  private static final String INITIALIZER = ".<clinit>()V";

  private final Map<String, byte[]> classes;
  /** The direct calls of each method, by class. A method is written as CLASS.NAME(DESCRIPTOR). */
  private final Map<String, Map<String, List<String>>> calls = new HashMap<>();
  /** A class whose initializer reaches the method. */
  private final Map<String, String> callers = new HashMap<>();

  Initializers(Map<String, byte[]> classes) {
    this.classes = classes;
    Deque<String> pending = new ArrayDeque<>();
    for (String name : classes.keySet()) {
      if (!Classes.isKafka(name)) continue;
      callers.put(name + INITIALIZER, name);
      pending.add(name + INITIALIZER);
    }
    while (!pending.isEmpty()) {
      String method = pending.remove();
      String owner = method.substring(0, method.indexOf('.'));
      for (String callee : calls.computeIfAbsent(owner, this::callsIn).getOrDefault(method, List.of())) {
        if (callers.putIfAbsent(callee, callers.get(method)) == null) pending.add(callee);
      }
    }
  }

  /** Returns a class whose static initializer is or calls this method, or null. */
  String callerOf(String owner, String method) {
    return method.startsWith("<clinit>") ? owner : callers.get(owner + "." + method);
  }

  private Map<String, List<String>> callsIn(String owner) {
    Map<String, List<String>> found = new HashMap<>();
    if (!classes.containsKey(owner)) return found;
    new ClassReader(classes.get(owner)).accept(new ClassVisitor(Opcodes.ASM9) {
      @Override
      public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
        List<String> callees = new ArrayList<>();
        found.put(owner + "." + name + descriptor, callees);
        return new MethodVisitor(Opcodes.ASM9) {
          @Override
          public void visitMethodInsn(int opcode, String target, String callee, String type, boolean isInterface) {
            if (Classes.isKafka(target)) callees.add(target + "." + callee + type);
          }
        };
      }
    }, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    return found;
  }
}
