import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.AnalyzerAdapter;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.MethodNode;
import org.pitest.mutationtest.engine.MutationDetails;

/** A class whose methods run the code of mutant N if the system property `mutant` is N, and otherwise Kafka's. */
final class SwitchedClass implements Opcodes {
  private static final String PROBES = "kafkatrial/changes/Probes";
  /** Above the probes that `--patch` adds. */
  private static final int FIRST_PROBE = 50_000;

  private final ClassNode node;
  private final Map<MethodNode, AbstractInsnNode[]> originals = new HashMap<>();

  SwitchedClass(byte[] classFile) {
    node = parse(classFile);
    // With a new field, the class goes through a warm-up, and is compiled. A redefined class is only interpreted.
    node.visitField(ACC_PUBLIC | ACC_STATIC | ACC_FINAL | ACC_SYNTHETIC, "HAS_MUTANTS", "Z", null, 1);
  }

  /**
   * Returns the probe that Kafka's code hits where the mutant would act differently. It hits the next probe where both
   * would do the same.
   */
  int add(int number, MutationDetails mutant, byte[] mutatedClass) {
    MethodNode method = methodOf(node, mutant), mutated = methodOf(parse(mutatedClass), mutant);
    AbstractInsnNode target = originals.computeIfAbsent(method, key -> key.instructions.toArray())[mutant.getInstructionIndex()];
    int probe = FIRST_PROBE + 2 * number;
    method.instructions.insertBefore(target, probeOf(mutant.getMutator(), target.getOpcode(), probe));
    method.instructions.insert(guarded(number, mutated));
    method.tryCatchBlocks.addAll(mutated.tryCatchBlocks);
    return probe;
  }

  byte[] toBytes() {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    node.accept(writer);
    return writer.toByteArray();
  }

  /** A boundary matters only if the operands are equal, and a constant result only if Kafka's is the other one. */
  private static InsnList probeOf(String mutator, int opcode, int probe) {
    List<Integer> operands = List.of(ICONST_0, ICONST_0);
    if (mutator.contains("Boundary")) operands = opcode >= IF_ICMPEQ ? List.of(DUP2) : List.of(DUP, ICONST_0);
    else if (opcode == IRETURN) operands = List.of(DUP, mutator.contains("True") ? ICONST_0 : ICONST_1);
    MethodNode code = new MethodNode();
    operands.forEach(code::visitInsn);
    code.visitLdcInsn(probe);
    code.visitMethodInsn(INVOKESTATIC, PROBES, "equal", "(III)V", false);
    return code.instructions;
  }

  private InsnList guarded(int number, MethodNode mutated) {
    MethodNode code = new MethodNode();
    Label otherwise = new Label();
    code.visitLdcInsn(Integer.toString(number));
    code.visitLdcInsn("mutant");
    code.visitMethodInsn(INVOKESTATIC, "java/lang/System", "getProperty", "(Ljava/lang/String;)Ljava/lang/String;", false);
    code.visitMethodInsn(INVOKEVIRTUAL, "java/lang/String", "equals", "(Ljava/lang/Object;)Z", false);
    code.visitJumpInsn(IFEQ, otherwise);
    code.instructions.add(mutated.instructions);
    code.visitLabel(otherwise);
    List<Object> parameters = new ArrayList<>(new AnalyzerAdapter(node.name, mutated.access, mutated.name, mutated.desc, null).locals);
    parameters.removeIf(TOP::equals);
    code.visitFrame(F_NEW, parameters.size(), parameters.toArray(), 0, new Object[0]);
    // Kafka's code may start with a frame too.
    code.visitInsn(NOP);
    return code.instructions;
  }

  private static MethodNode methodOf(ClassNode owner, MutationDetails mutant) {
    String descriptor = mutant.getId().getLocation().getMethodDesc();
    return owner.methods.stream().filter(one -> one.name.equals(mutant.getMethod()) && one.desc.equals(descriptor)).findFirst().orElseThrow();
  }

  private static ClassNode parse(byte[] classFile) {
    ClassNode parsed = new ClassNode();
    new ClassReader(classFile).accept(parsed, ClassReader.EXPAND_FRAMES);
    return parsed;
  }
}
