import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import kafkatrial.Image;

/**
 * Plays the trial's part of the driver protocol, so that an image has the loaded classes and compiled code of
 * the driver and the client. It uses no class of Kafka's, so it fits every release.
 */
public final class WarmUp {
  private static final int PORT = 7070, ROUNDS = 3, STEPS = 30;
  private static final String PRELOADED = "org/apache/kafka/(clients|common)/.*\\.class";
  private static final String UNUSED = ".*(/admin/|JsonConverter).*";

  private final Socket socket;
  private final BufferedReader replies;
  private int id;

  private WarmUp(Socket socket) throws IOException {
    this.socket = socket;
    replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  public static void main(String[] arguments) throws Exception {
    preloadClasses();
    // A driver runs too briefly for the optimizing compiler to pay off.
    Image.stopProfiling();
    System.setProperty("TRIAL_ADDRESS", "localhost:" + PORT);
    try (ServerSocket trial = new ServerSocket(PORT); CannedBroker broker = new CannedBroker()) {
      broker.start();
      for (int round = 1; round <= ROUNDS; round++) {
        if (round == ROUNDS) Image.stopCompiling();
        Thread driver = new Thread(WarmUp::runDriver);
        driver.start();
        try (Socket socket = trial.accept()) {
          new WarmUp(socket).exercise();
        }
        driver.join();
        Image.reportProgress(100 * round / ROUNDS);
      }
    }
  }

  private static void runDriver() {
    try {
      Class.forName("Driver").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
    } catch (ReflectiveOperationException e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  /** A class that is loaded after a restore costs time in every process, and may invalidate compiled code. */
  private static void preloadClasses() throws IOException {
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator)) {
      try (JarFile file = new JarFile(jar)) {
        for (JarEntry entry : Collections.list(file.entries())) {
          String name = entry.getName();
          if (name.matches(PRELOADED) && !name.matches(UNUSED)) preload(name);
        }
      }
    }
  }

  private static void preload(String file) {
    String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
    try {
      Class.forName(name, false, WarmUp.class.getClassLoader());
    } catch (LinkageError | ClassNotFoundException e) {
      // The class needs an optional dependency.
    }
  }

  private void exercise() throws IOException {
    open("producer", "'acks':'all'", "");
    for (int i = 0; i < STEPS; i++) send();
    call("flush", "");
    call("close", "");

    open("producer", "'transactional.id':'t1'", "");
    call("init-transactions", "");
    for (int i = 0; i < STEPS; i++) {
      call("begin-transaction", "");
      send();
      call(i % 3 == 0 ? "abort-transaction" : "commit-transaction", "");
    }
    call("close", "");

    open("consumer", "'isolation.level':'read_committed'", "");
    call("assign", ",'add':[{'topic':'t','partition':0}],'remove':[]");
    for (int i = 0; i < STEPS; i++) call("poll", ",'timeoutMs':200");
    call("close", "");

    open("consumer", "'group.id':'g','heartbeat.interval.ms':'100','auto.commit.interval.ms':'200'", ",'topics':['t']");
    for (int i = 0; i < STEPS; i++) {
      call("poll", ",'timeoutMs':200");
      call("commit-offsets", "");
    }
    call("close", "");
  }

  private void open(String op, String settings, String fields) throws IOException {
    String common = "'bootstrap.servers':'localhost:" + CannedBroker.PORT + "','client.id':'warm-up',";
    call(op, ",'options':{},'config':{" + common + settings + "}" + fields);
  }

  private void send() throws IOException {
    call("send", ",'topic':'t','partition':0,'key':'k','value':'v','headers':[['h','v']]");
  }

  /** Waits for the reply, and ignores its contents. */
  private void call(String op, String fields) throws IOException {
    String request = "{'id':" + ++id + ",'op':'" + op + "'" + fields + "}\n";
    socket.getOutputStream().write(request.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    while (!replies.readLine().matches(".*\"id\":" + id + "[,}].*")) {
      // The line is an event.
    }
  }
}
