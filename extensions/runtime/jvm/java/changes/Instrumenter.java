import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Adds a probe to each changed method, each changed line and each branch on such a line. A probe is a call to
 * node/Probes.java. Unlike JaCoCo's, it needs no new field or method, so a restored JVM can redefine the class.
 */
final class Instrumenter {
  /** A longer method gets no probes for its lines, which could take it past the JVM's limit of 64 KB. */
  private static final int MAX_INSTRUCTIONS = 3000;

  /**
   * One row for each changed method: its class, name, descriptor, first probe, whether a static initializer runs it, its
   * changed lines, the line of each branch, and its source file.
   */
  final StringBuilder table = new StringBuilder();
  private final Initializers initializers;
  private int probes;

  Instrumenter(Initializers initializers) { this.initializers = initializers; }

  byte[] instrument(ClassChange change) {
    if (change.methods.isEmpty()) table.append(Classes.dotted(change.name)).append('\n');
    for (ClassChange.Method changed : change.methods) {
      MethodNode method = changed.after().method;
      int entry = probes;
      List<Integer> lines = probeLines(changed, entry + 1);
      List<Integer> branches = probeBranches(changed.after(), lines, entry + 1 + lines.size());
      method.instructions.insert(probe(entry));
      method.maxStack += BranchProbes.STACK;
      probes += 1 + lines.size() + branches.size();
      boolean isInitializing = initializers.callerOf(change.name, method.name + method.desc) != null;
      table.append(String.join("\t", Classes.dotted(change.name), method.name, method.desc, Integer.toString(entry),
          Boolean.toString(isInitializing), joined(lines), joined(branches), sourceFileOf(change))).append('\n');
    }
    ClassWriter writer = new ClassWriter(0);
    change.after.accept(writer);
    return writer.toByteArray();
  }

  /** Returns the changed lines, whose probes have consecutive numbers from `first`. */
  private static List<Integer> probeLines(ClassChange.Method method, int first) {
    Code code = method.after();
    List<Integer> lines = new ArrayList<>();
    if (code.instructions.size() > MAX_INSTRUCTIONS) return lines;
    BitSet changed = code.changedSince(method.before());
    for (int i : changed.stream().toArray()) {
      AbstractInsnNode instruction = code.instructions.get(i);
      int line = code.lines.get(i);
      boolean followsProbedCode = i > 0 && changed.get(i - 1) && instruction.getPrevious() == code.instructions.get(i - 1);
      if (line == 0 || followsProbedCode) continue;
      if (!lines.contains(line)) lines.add(line);
      InsnList probe = probe(first + lines.indexOf(line));
      // Stack map frames identify an uninitialized object by the label in front of its NEW.
      if (instruction.getOpcode() == Opcodes.NEW) code.method.instructions.insert(instruction, probe);
      else code.method.instructions.insertBefore(instruction, probe);
    }
    return lines;
  }

  /** Returns the line of each branch on these lines. Their probes have consecutive numbers from `first`. */
  private static List<Integer> probeBranches(Code code, List<Integer> lines, int first) {
    List<Integer> branches = new ArrayList<>();
    for (int i = 0; i < code.instructions.size(); i++) {
      if (!lines.contains(code.lines.get(i))) continue;
      BranchProbes probes = BranchProbes.of(code.instructions.get(i), i == 0 ? null : code.instructions.get(i - 1), first + branches.size());
      code.method.instructions.insertBefore(code.instructions.get(i), probes.code());
      branches.addAll(Collections.nCopies(probes.count(), code.lines.get(i)));
    }
    return branches;
  }

  /** For example `kafka/cluster/Partition.scala`. A class without debug information stands for itself. */
  private static String sourceFileOf(ClassChange change) {
    String file = change.after.sourceFile;
    return file == null ? change.name + ".class" : change.name.substring(0, change.name.lastIndexOf('/') + 1) + file;
  }

  private static String joined(List<Integer> numbers) { return numbers.stream().map(String::valueOf).collect(Collectors.joining(",")); }

  private static InsnList probe(int number) {
    InsnList call = new InsnList();
    call.add(new LdcInsnNode(number));
    call.add(BranchProbes.call("hit", "(I)V"));
    return call;
  }
}
