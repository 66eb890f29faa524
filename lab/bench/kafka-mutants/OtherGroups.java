import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Finds the methods for share groups and streams groups, which are in the same classes as those for consumer groups.
 * Such a method names those groups in its signature, or is in GroupMetadataManager and has only such methods as callers.
 */
final class OtherGroups {
  private static final Pattern NAMES = Pattern.compile("[sS]hare(Group|Partition)|[sS]treams|Topology");
  private static final String PACKAGE = "org/apache/kafka/coordinator/group/", MANAGER = PACKAGE + "GroupMetadataManager";

  /** `signature` is the name followed by the descriptor. */
  private record Method(String owner, String signature) {}

  private final Map<Method, Set<Method>> callers = new HashMap<>();
  private final Set<Method> helpers = new HashSet<>();

  OtherGroups(Map<String, byte[]> classes) {
    classes.forEach((name, bytes) -> {
      if (!name.startsWith(PACKAGE)) return;
      ClassNode owner = new ClassNode();
      new ClassReader(bytes).accept(owner, 0);
      for (MethodNode method : owner.methods) {
        for (AbstractInsnNode one : method.instructions) noteCalls(new Method(name, method.name + method.desc), one);
      }
    });
    for (int known = -1; known < helpers.size();) {
      known = helpers.size();
      callers.forEach((method, all) -> {
        if (all.stream().allMatch(caller -> has(caller.owner, caller.signature))) helpers.add(method);
      });
    }
  }

  boolean has(String owner, String signature) {
    // The constructor takes the assignors of all kinds of group.
    if (signature.startsWith("<init>")) return NAMES.matcher(owner).find();
    return NAMES.matcher(signature).find() || helpers.contains(new Method(owner, signature));
  }

  private void noteCalls(Method caller, AbstractInsnNode instruction) {
    if (instruction instanceof MethodInsnNode call) note(caller, call.owner, call.name + call.desc);
    if (!(instruction instanceof InvokeDynamicInsnNode lambda)) return;
    for (Object argument : lambda.bsmArgs) {
      if (argument instanceof Handle body) note(caller, body.getOwner(), body.getName() + body.getDesc());
    }
  }

  private void note(Method caller, String owner, String signature) {
    if (owner.equals(MANAGER)) callers.computeIfAbsent(new Method(owner, signature), key -> new HashSet<>()).add(caller);
  }
}
