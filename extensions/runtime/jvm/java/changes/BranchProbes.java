import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;

/**
 * The probes for the branches of one conditional jump or switch. They get copies of its operands and work out
 * which way it will go. That adds no jump to the method, so its stack map frames stay valid.
 *
 * @param code goes in front of the instruction
 * @param count the number of branches, whose probes have consecutive numbers
 */
record BranchProbes(InsnList code, int count) {
  /** The most operands that {@link #code} adds to the stack. */
  static final int STACK = 3;
  private static final BranchProbes NONE = new BranchProbes(new InsnList(), 0);

  /** `previous` is the instruction before it, or null. */
  static BranchProbes of(AbstractInsnNode instruction, AbstractInsnNode previous, int first) {
    if (instruction instanceof LookupSwitchInsnNode lookup) return ofSwitch(lookup.keys, lookup.labels, lookup.dflt, first);
    if (instruction instanceof TableSwitchInsnNode table) {
      List<Integer> keys = new ArrayList<>();
      for (int i = 0; i < table.labels.size(); i++) keys.add(table.min + i);
      return ofSwitch(keys, table.labels, table.dflt, first);
    }
    // Whether assertions are enabled is the same for a whole trial.
    if (previous instanceof FieldInsnNode field && field.name.equals("$assertionsDisabled")) return NONE;
    return switch (instruction.getOpcode()) {
      case Opcodes.IFEQ, Opcodes.IFNE -> ofJump("equal", first, Opcodes.DUP, Opcodes.ICONST_0);
      case Opcodes.IFLT, Opcodes.IFGE -> ofJump("less", first, Opcodes.DUP, Opcodes.ICONST_0);
      case Opcodes.IFGT, Opcodes.IFLE -> ofJump("greater", first, Opcodes.DUP, Opcodes.ICONST_0);
      case Opcodes.IF_ICMPEQ, Opcodes.IF_ICMPNE -> ofJump("equal", first, Opcodes.DUP2);
      case Opcodes.IF_ICMPLT, Opcodes.IF_ICMPGE -> ofJump("less", first, Opcodes.DUP2);
      case Opcodes.IF_ICMPGT, Opcodes.IF_ICMPLE -> ofJump("greater", first, Opcodes.DUP2);
      case Opcodes.IFNULL, Opcodes.IFNONNULL -> ofJump("same", first, Opcodes.DUP, Opcodes.ACONST_NULL);
      case Opcodes.IF_ACMPEQ, Opcodes.IF_ACMPNE -> ofJump("same", first, Opcodes.DUP2);
      default -> NONE;
    };
  }

  private static BranchProbes ofJump(String comparison, int first, int... pushOperands) {
    InsnList code = new InsnList();
    for (int opcode : pushOperands) code.add(new InsnNode(opcode));
    code.add(new LdcInsnNode(first));
    code.add(call(comparison, comparison.equals("same") ? "(Ljava/lang/Object;Ljava/lang/Object;I)V" : "(III)V"));
    return new BranchProbes(code, 2);
  }

  /** Cases that share their code are one branch. `Probes.select` describes the string. */
  private static BranchProbes ofSwitch(List<Integer> keys, List<LabelNode> labels, LabelNode otherwise, int first) {
    List<LabelNode> targets = new ArrayList<>(List.of(otherwise));
    StringBuilder cases = new StringBuilder();
    for (int i = 0; i < keys.size(); i++) {
      if (!targets.contains(labels.get(i))) targets.add(labels.get(i));
      int key = keys.get(i);
      cases.append((char) (key >> 16)).append((char) key).append((char) targets.indexOf(labels.get(i)));
    }
    InsnList code = new InsnList();
    code.add(new InsnNode(Opcodes.DUP));
    code.add(new LdcInsnNode(cases.toString()));
    code.add(new LdcInsnNode(first));
    code.add(call("select", "(ILjava/lang/String;I)V"));
    return new BranchProbes(code, targets.size());
  }

  /** Returns a call of a method in node/Probes.java. */
  static MethodInsnNode call(String method, String descriptor) {
    return new MethodInsnNode(Opcodes.INVOKESTATIC, "kafkatrial/changes/Probes", method, descriptor);
  }
}
