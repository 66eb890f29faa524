import java.util.List;
import kafkatrial.Image;

/** Redefines a patch's classes in a restored JVM, and runs a short round of {@link WarmUp} to compile them again. */
public final class Recompile {
  private static final int RECORDS = 40;

  /** The arguments are the class that redefines and its jar, followed by those of {@link WarmUp}. */
  public static void main(String[] arguments) throws Exception {
    Image.stopProfiling();
    Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object) new String[] {arguments[1]});
    for (String mode : List.of(arguments).subList(4, arguments.length)) {
      Nodes nodes = (Nodes) Class.forName(mode).getConstructor().newInstance();
      nodes.folder = "0/" + mode;
      Load.run(nodes, Integer.parseInt(arguments[2]), arguments[3], RECORDS, Image::reportProgress);
      WarmUp.stopLeakedThreads();
      WarmUp.forgetMetrics();
    }
    Image.stopCompiling();
  }
}
