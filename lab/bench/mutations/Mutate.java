import java.util.regex.Pattern;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.expr.ExprEditor;
import javassist.expr.FieldAccess;
import javassist.expr.MethodCall;

/**
 * Changes one decision in a class of a Kafka release, and writes the class file into a folder.
 *
 * <p>The arguments are CLASS_PATH FOLDER CLASS METHOD CALL CODE. CODE replaces every call of CALL in METHOD
 * and its lambdas. A CALL such as {@code .name} stands for the reads of a field. If CALL is empty, CODE runs
 * before the method's body.
 */
public final class Mutate extends ExprEditor {
  private final String call;
  private final String code;
  private int edits;

  private Mutate(String call, String code) {
    this.call = call;
    this.code = code;
  }

  public static void main(String[] arguments) throws Exception {
    ClassPool pool = new ClassPool(true);
    pool.appendPathList(arguments[0]);
    CtClass target = pool.get(arguments[2]);
    String name = arguments[3];
    Pattern withLambdas = Pattern.compile("(lambda\\$|\\$anonfun\\$)?" + Pattern.quote(name) + "(\\$\\d+)?");
    Mutate editor = new Mutate(arguments[4], arguments[5]);
    for (CtMethod method : target.getDeclaredMethods()) {
      if (editor.call.isEmpty()) {
        if (method.getName().equals(name)) editor.prepend(method);
      } else if (withLambdas.matcher(method.getName()).matches()) {
        method.instrument(editor);
      }
    }
    if (editor.edits == 0) throw new IllegalArgumentException("nothing matches in " + target.getName() + "." + name);
    target.writeFile(arguments[1]);
  }

  private void prepend(CtMethod method) throws CannotCompileException {
    method.insertBefore(code);
    edits++;
  }

  @Override
  public void edit(FieldAccess found) throws CannotCompileException {
    if (!found.isReader() || !call.equals("." + found.getFieldName())) return;
    found.replace(code);
    edits++;
  }

  @Override
  public void edit(MethodCall found) throws CannotCompileException {
    if (!found.getMethodName().equals(call)) return;
    found.replace(code);
    edits++;
  }
}
