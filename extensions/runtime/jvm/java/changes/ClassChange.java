import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** How a class differs from its base. Debug information, annotations and the class file version do not count. */
final class ClassChange {
  /** A method that is new or has other code. `before` is null if it is new. */
  record Method(Code before, Code after) {}

  final String name;
  final ClassNode after;
  final List<Method> methods = new ArrayList<>();
  private final ClassNode before;
  private final Map<String, Code> oldCode, newCode;
  /** The old version of each method, or null if it is new. */
  private final Map<Code, Code> counterparts = new HashMap<>();

  /** `base` is null for a new class. */
  ClassChange(byte[] base, byte[] classFile) {
    before = base == null ? new ClassNode() : Classes.parse(base);
    after = Classes.parse(classFile);
    name = after.name;
    oldCode = codeOf(before);
    newCode = codeOf(after);
    newCode.forEach((key, code) -> {
      if (!code.isLambda()) match(code, oldCode.get(key));
    });
    for (Code code : newCode.values()) {
      Code old = counterparts.get(code);
      if (counterparts.containsKey(code) && !code.instructions.isEmpty() && !code.isSameAs(old)) methods.add(new Method(old, code));
    }
  }

  /** Pairs a method with its old version, and then its lambdas with theirs. Adding one lambda renumbers the others. */
  private void match(Code code, Code old) {
    if (counterparts.containsKey(code)) return;
    counterparts.put(code, old);
    List<Code> lambdas = lambdasOf(code, newCode), oldLambdas = lambdasOf(old, oldCode);
    for (int i = 0; i < lambdas.size(); i++) {
      Code lambda = lambdas.get(i);
      Code same = oldLambdas.stream().filter(lambda::isSameAs).findFirst().orElse(null);
      match(lambda, lambdas.size() == oldLambdas.size() ? oldLambdas.get(i) : same);
    }
  }

  /**
   * Returns the class with its lambdas under their old names, or unchanged if they do not match one to one. Compilers
   * number lambdas differently, and a running JVM cannot rename a method.
   */
  byte[] withOldLambdaNames(byte[] classFile) {
    Map<String, String> names = new HashMap<>();
    Set<Code> used = new HashSet<>();
    for (Code code : newCode.values()) {
      // Serialization looks lambdas up by name.
      if (code.method.name.equals("$deserializeLambda$")) return classFile;
      if (!code.isLambda()) continue;
      Code old = counterparts.get(code);
      boolean isPrivate = (code.method.access & Opcodes.ACC_PRIVATE) != 0;
      if (!isPrivate || old == null || !old.method.desc.equals(code.method.desc) || !used.add(old)) return classFile;
      names.put(name + "." + code.method.name + code.method.desc, old.method.name);
    }
    ClassWriter writer = new ClassWriter(0);
    new ClassReader(classFile).accept(new ClassRemapper(writer, new SimpleRemapper(names)), 0);
    return writer.toByteArray();
  }

  boolean isEmpty() {
    return methods.isEmpty() && fieldsOf(before).equals(fieldsOf(after)) && declarationOf(before).equals(declarationOf(after))
        && signaturesOf(oldCode, false).equals(signaturesOf(newCode, false));
  }

  /** Returns what changed besides code, or null. A running JVM cannot take such a change. */
  String structure() {
    if (!fieldsOf(before).equals(fieldsOf(after))) return "the fields or constants";
    if (!signaturesOf(oldCode, true).equals(signaturesOf(newCode, true))) return "the set of methods";
    if (!declarationOf(before).equals(declarationOf(after))) return "the declaration or nested classes";
    return null;
  }

  /** Returns the name and descriptor of each method that a redefinition would give other code or other lambdas. */
  Stream<String> redefinedMethods() {
    return newCode.keySet().stream().filter(key -> {
      Code code = newCode.get(key), old = oldCode.get(key);
      return !code.isSameAs(old) || !code.lambdas.equals(old.lambdas);
    });
  }

  private static Map<String, Code> codeOf(ClassNode node) {
    Map<String, Code> code = new LinkedHashMap<>();
    for (MethodNode method : node.methods) code.put(method.name + method.desc, new Code(method));
    return code;
  }

  private static List<Code> lambdasOf(Code code, Map<String, Code> all) {
    return code == null ? List.of() : code.lambdas.stream().map(all::get).filter(Objects::nonNull).toList();
  }

  private static List<String> fieldsOf(ClassNode node) {
    return node.fields.stream().map(field -> modifiers(field.access) + " " + field.name + field.desc + field.value).toList();
  }

  private static Set<String> signaturesOf(Map<String, Code> methods, boolean withLambdas) {
    Set<String> signatures = new TreeSet<>();
    methods.forEach((key, code) -> {
      if (withLambdas || !code.isLambda()) signatures.add(modifiers(code.method.access) + " " + key);
    });
    return signatures;
  }

  private static List<Object> declarationOf(ClassNode node) {
    return List.of(modifiers(node.access), String.valueOf(node.superName), node.interfaces, String.valueOf(node.nestHostClass),
        sorted(node.nestMembers), sorted(node.permittedSubclasses));
  }

  private static Set<String> sorted(List<String> names) { return new TreeSet<>(Objects.requireNonNullElse(names, List.of())); }

  private static int modifiers(int access) { return access & ~Opcodes.ACC_DEPRECATED; }
}
