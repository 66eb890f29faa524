import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a client plausible responses for one partition of the topic "t", with an occasional error. The warm-up
 * cannot use the model's brokers, because an image would then depend on the build that saved it.
 */
final class CannedBroker implements AutoCloseable {
  static final int PORT = 9092;

  private static final int PRODUCE = 0, FETCH = 1, LIST_OFFSETS = 2, METADATA = 3, OFFSET_COMMIT = 8, OFFSET_FETCH = 9,
      FIND_COORDINATOR = 10, JOIN_GROUP = 11, HEARTBEAT = 12, LEAVE_GROUP = 13, SYNC_GROUP = 14, API_VERSIONS = 18,
      INIT_PRODUCER_ID = 22, OFFSET_FOR_LEADER_EPOCH = 23, ADD_PARTITIONS_TO_TXN = 24, END_TXN = 26;
  /** Each API with a version that has no tagged fields, and that all releases since 2.4 support. */
  private static final int[][] VERSIONS = {
    {PRODUCE, 7}, {FETCH, 10}, {LIST_OFFSETS, 5}, {METADATA, 7}, {OFFSET_COMMIT, 7}, {OFFSET_FETCH, 5},
    {FIND_COORDINATOR, 2}, {JOIN_GROUP, 4}, {HEARTBEAT, 2}, {LEAVE_GROUP, 2}, {SYNC_GROUP, 2}, {API_VERSIONS, 3},
    {INIT_PRODUCER_ID, 1}, {OFFSET_FOR_LEADER_EPOCH, 3}, {ADD_PARTITIONS_TO_TXN, 2}, {END_TXN, 2},
  };
  private static final short NONE = 0, NOT_LEADER_OR_FOLLOWER = 6, REBALANCE_IN_PROGRESS = 27;
  private static final int THROTTLE = 0, NULL = -1, ERROR_EVERY = 7, DISCONNECT_EVERY = 23, FETCH_MILLIS = 30;
  /** An array of one topic, with an array of one partition, up to that partition's number. */
  private static final List<Object> PARTITION = List.of(1, "t", 1, 0);
  private static final List<Object> NODE = List.of(1, "localhost", PORT);

  private final ServerSocket server;
  private final List<Thread> threads = new ArrayList<>();
  private final int[] requests = new int[END_TXN + 1];
  /** Every fetch returns the latest batch, at the offset that it asks for. */
  private byte[] batch = {};

  CannedBroker() throws IOException { server = new ServerSocket(PORT); }

  private interface Task { void run() throws IOException, InterruptedException; }

  void start() {
    spawn(() -> {
      while (true) {
        Socket socket = server.accept();
        spawn(() -> serve(socket));
      }
    });
  }

  private void spawn(Task task) {
    Thread thread = new Thread(() -> {
      try {
        task.run();
      } catch (IOException | InterruptedException e) {
        // The socket is closed.
      }
    });
    threads.add(thread);
    thread.start();
  }

  /** No thread or socket may remain in the image. */
  @Override public void close() throws IOException {
    server.close();
    try {
      for (Thread thread : List.copyOf(threads)) thread.join();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  private void serve(Socket socket) throws IOException, InterruptedException {
    try (socket) {
      DataInputStream input = new DataInputStream(socket.getInputStream());
      while (true) {
        ByteBuffer request = ByteBuffer.wrap(input.readNBytes(input.readInt()));
        int api = request.getShort();
        int correlationId = skip(request, 2).getInt();
        skipString(request);
        if (++requests[api] % DISCONNECT_EVERY == 0) return;
        if (api == FETCH) Thread.sleep(FETCH_MILLIS);
        byte[] response = encode(List.of(correlationId, respond(api, request)));
        socket.getOutputStream().write(encode(List.of(response)));
      }
    }
  }

  private List<Object> respond(int api, ByteBuffer request) {
    boolean fails = requests[api] % ERROR_EVERY == 0;
    short error = fails ? NOT_LEADER_OR_FOLLOWER : NONE;
    switch (api) {
      case API_VERSIONS: return apiVersions();
      case METADATA:
        List<Object> partition = List.of(NONE, 0, 1, 0, List.of(1, 1), List.of(1, 1), 0);
        return List.of(THROTTLE, 1, NODE, "rack", "cluster", 1, 1, NONE, "t", (byte) 0, 1, partition);
      case PRODUCE:
        // The transactional ID, the acks, the timeout and the partition precede the batch.
        batch = bytes(skip(skipString(request), 21));
        return List.of(PARTITION, error, (long) requests[api], -1L, 0L, THROTTLE);
      case FETCH:
        // A request without partitions is shorter.
        if (request.remaining() < 52) return List.of(THROTTLE, NONE, 0, 0);
        long offset = skip(request, 44).getLong();
        ByteBuffer.wrap(batch).putLong(offset).putInt(12, 0);
        return List.of(THROTTLE, NONE, 0, PARTITION, error, offset + 1, offset + 1, 0L, NULL, batch);
      case LIST_OFFSETS: return List.of(THROTTLE, PARTITION, NONE, -1L, 0L, 0);
      case OFFSET_FOR_LEADER_EPOCH: return List.of(THROTTLE, 1, "t", 1, NONE, 0, 0, Long.MAX_VALUE);
      case OFFSET_FETCH: return List.of(THROTTLE, PARTITION, 0L, 0, "", NONE, NONE);
      case OFFSET_COMMIT, ADD_PARTITIONS_TO_TXN: return List.of(THROTTLE, PARTITION, NONE);
      case FIND_COORDINATOR: return List.of(THROTTLE, NONE, "", NODE);
      case JOIN_GROUP:
        // The member leads its group, with the subscription of its first assignor, which is "range".
        skipString(skipString(skip(skipString(request), 8)));
        byte[] subscription = bytes(skipString(skip(request, 4)));
        return List.of(THROTTLE, NONE, requests[api], "range", "m", "m", 1, "m", subscription);
      case SYNC_GROUP: return List.of(THROTTLE, NONE, encode(List.of(NONE, PARTITION, NULL)));
      case HEARTBEAT: return List.of(THROTTLE, fails ? REBALANCE_IN_PROGRESS : NONE);
      case INIT_PRODUCER_ID: return List.of(THROTTLE, NONE, 1L, (short) 0);
      default: return List.of(THROTTLE, NONE);
    }
  }

  /** This response has a compact array and tagged fields, because the client chooses its version. */
  private static List<Object> apiVersions() {
    List<Object> apis = new ArrayList<>();
    for (int[] one : VERSIONS) apis.add(List.of((short) one[0], (short) 0, (short) one[1], (byte) 0));
    return List.of(NONE, (byte) (apis.size() + 1), apis, THROTTLE, (byte) 0);
  }

  private static ByteBuffer skip(ByteBuffer buffer, int count) { return buffer.position(buffer.position() + count); }

  private static ByteBuffer skipString(ByteBuffer buffer) { return skip(buffer, Math.max(0, buffer.getShort())); }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.getInt()];
    buffer.get(bytes);
    return bytes;
  }

  /** A field's Java type selects its type in Kafka's protocol. A list only groups fields. */
  private static byte[] encode(List<?> fields) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (Object field : fields) {
        if (field instanceof Byte value) out.writeByte(value);
        else if (field instanceof Short value) out.writeShort(value);
        else if (field instanceof Integer value) out.writeInt(value);
        else if (field instanceof Long value) out.writeLong(value);
        else if (field instanceof String value) out.writeUTF(value);
        else if (field instanceof List<?> value) out.write(encode(value));
        else {
          out.writeInt(((byte[]) field).length);
          out.write((byte[]) field);
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return bytes.toByteArray();
  }
}
