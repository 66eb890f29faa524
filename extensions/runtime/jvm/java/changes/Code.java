import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** A method's instructions, in a form that does not depend on line numbers, the constant pool or the numbering of lambdas. */
final class Code {
  private static final Pattern LAMBDA = Pattern.compile("(lambda|\\$anonfun)\\$.*");
  private static final Pattern NUMBER = Pattern.compile("\\$\\d+");

  final MethodNode method;
  final List<AbstractInsnNode> instructions = new ArrayList<>();
  /** The source line of each instruction, or 0. */
  final List<Integer> lines = new ArrayList<>();
  /** The name and descriptor of each lambda that the method refers to, in order. */
  final List<String> lambdas = new ArrayList<>();
  /** Each instruction without its local variable or jump targets, which shift when code is added. */
  private final List<String> operations = new ArrayList<>();
  private final List<String> operands = new ArrayList<>();
  private final List<String> handlers = new ArrayList<>();
  private final Map<LabelNode, Integer> positions = new HashMap<>();

  Code(MethodNode method) {
    this.method = method;
    int line = 0;
    for (AbstractInsnNode node : method.instructions) {
      if (node instanceof LineNumberNode number) line = number.line;
      if (node instanceof LabelNode label) positions.put(label, instructions.size());
      if (node.getOpcode() < 0) continue;
      instructions.add(node);
      lines.add(line);
    }
    for (AbstractInsnNode node : instructions) {
      operations.add(node.getOpcode() + " " + constantOf(node));
      operands.add(operandOf(node));
    }
    for (TryCatchBlockNode block : method.tryCatchBlocks) handlers.add(block.type + at(List.of(block.start, block.end), block.handler));
  }

  boolean isLambda() { return LAMBDA.matcher(method.name).matches(); }

  String signature() { return unnumbered(method.name) + method.desc; }

  boolean isSameAs(Code other) {
    return other != null && signature().equals(other.signature()) && operations.equals(other.operations)
        && operands.equals(other.operands) && handlers.equals(other.handlers);
  }

  /** Returns the positions of the instructions that are new, or that follow removed ones. `base` is null for a new method. */
  BitSet changedSince(Code base) {
    BitSet changed = new BitSet();
    List<String> before = base == null ? List.of() : base.operations;
    int size = operations.size();
    if (operations.equals(before)) {
      for (int i = 0; i < size; i++) changed.set(i, !operands.get(i).equals(base.operands.get(i)));
      return changed;
    }
    markGap(before, 0, size, changed);
    BitSet byInstruction = changed.get(0, size);
    if (base == null) return byInstruction;
    // A new line can claim the instructions that the next one starts with. Matching whole lines first prevents
    // that, but does worse if the lines are broken differently.
    BitSet byLine = changedByLine(base);
    return lineCount(byLine) < lineCount(byInstruction) ? byLine : byInstruction;
  }

  private long lineCount(BitSet positions) { return positions.stream().map(lines::get).distinct().count(); }

  private BitSet changedByLine(Code base) {
    BitSet changed = new BitSet();
    List<String> before = base.operations;
    List<Integer> oldStarts = base.lineStarts();
    List<Integer> starts = lineStarts();
    List<int[]> sameLines = matches(split(before, oldStarts), split(operations, starts));
    sameLines.add(new int[] {oldStarts.size() - 1, starts.size() - 1});
    int oldLine = 0;
    int line = 0;
    for (int[] same : sameLines) {
      markGap(before.subList(oldStarts.get(oldLine), oldStarts.get(same[0])), starts.get(line), starts.get(same[1]), changed);
      oldLine = same[0] + 1;
      line = same[1] + 1;
    }
    return changed.get(0, operations.size());
  }

  /** Marks the changes among the instructions from `start` to `end`, which replace `before`. */
  private void markGap(List<String> before, int start, int end, BitSet changed) {
    List<int[]> pairs = matches(before, operations.subList(start, end));
    pairs.add(new int[] {before.size(), end - start});
    int i = 0;
    int j = 0;
    for (int[] pair : pairs) {
      if (pair[1] > j) changed.set(start + j, start + pair[1]);
      else if (pair[0] > i) changed.set(start + j);
      i = pair[0] + 1;
      j = pair[1] + 1;
    }
  }

  /** Returns the position at which each run of instructions of one source line starts, followed by the end. */
  private List<Integer> lineStarts() {
    List<Integer> starts = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (i == 0 || !lines.get(i).equals(lines.get(i - 1))) starts.add(i);
    }
    starts.add(lines.size());
    return starts;
  }

  private static List<List<String>> split(List<String> operations, List<Integer> starts) {
    List<List<String>> parts = new ArrayList<>();
    for (int i = 1; i < starts.size(); i++) parts.add(operations.subList(starts.get(i - 1), starts.get(i)));
    return parts;
  }

  /** Returns the pairs of positions of a longest common subsequence. */
  private static <T> List<int[]> matches(List<T> before, List<T> after) {
    // The length of the longest common subsequence of each pair of suffixes.
    int[][] common = new int[before.size() + 1][after.size() + 1];
    for (int i = before.size() - 1; i >= 0; i--) {
      for (int j = after.size() - 1; j >= 0; j--) {
        common[i][j] = before.get(i).equals(after.get(j)) ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<int[]> pairs = new ArrayList<>();
    for (int i = 0, j = 0; i < before.size() && j < after.size(); ) {
      if (before.get(i).equals(after.get(j))) pairs.add(new int[] {i++, j++});
      else if (common[i][j + 1] >= common[i + 1][j]) j++;
      else i++;
    }
    return pairs;
  }

  private String constantOf(AbstractInsnNode node) {
    if (node instanceof FieldInsnNode field) return field.owner + "." + field.name + field.desc;
    if (node instanceof MethodInsnNode call) return reference(call.owner, call.name, call.desc);
    if (node instanceof TypeInsnNode type) return type.desc;
    if (node instanceof IntInsnNode number) return Integer.toString(number.operand);
    if (node instanceof IincInsnNode increment) return Integer.toString(increment.incr);
    if (node instanceof LdcInsnNode load) return constant(load.cst);
    if (node instanceof MultiANewArrayInsnNode array) return array.desc + array.dims;
    if (node instanceof LookupSwitchInsnNode lookup) return lookup.keys.toString();
    if (node instanceof TableSwitchInsnNode table) return table.min + ".." + table.max;
    if (node instanceof InvokeDynamicInsnNode call) return call.name + call.desc + call.bsm + Arrays.stream(call.bsmArgs).map(this::constant).toList();
    return "";
  }

  private String constant(Object value) {
    if (value instanceof Handle handle) return reference(handle.getOwner(), handle.getName(), handle.getDesc());
    return value.getClass().getSimpleName() + " " + value;
  }

  private String reference(String owner, String name, String descriptor) {
    if (LAMBDA.matcher(name).matches()) lambdas.add(name + descriptor);
    return owner + "." + unnumbered(name) + descriptor;
  }

  private String operandOf(AbstractInsnNode node) {
    if (node instanceof VarInsnNode variable) return Integer.toString(variable.var);
    if (node instanceof IincInsnNode increment) return Integer.toString(increment.var);
    if (node instanceof JumpInsnNode jump) return at(List.of(), jump.label);
    if (node instanceof LookupSwitchInsnNode lookup) return at(lookup.labels, lookup.dflt);
    if (node instanceof TableSwitchInsnNode table) return at(table.labels, table.dflt);
    return "";
  }

  private String at(List<LabelNode> labels, LabelNode last) {
    return labels.stream().map(positions::get).toList() + " " + positions.get(last);
  }

  private static String unnumbered(String name) {
    return LAMBDA.matcher(name).matches() ? NUMBER.matcher(name).replaceAll("") : name;
  }
}
