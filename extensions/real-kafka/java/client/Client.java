import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The client process of a real cluster. It sends raw requests, runs producers and consumers, and
 * reads the brokers' logs. Its argument is the list of bootstrap servers.
 */
public final class Client {
  private static final String MESSAGES = "org.apache.kafka.common.message.";

  private final String brokers;
  private final Groups groups;
  private final Map<String, KafkaProducer<String, String>> producers = new ConcurrentHashMap<>();
  private final Map<String, List<Object>> outcomes = new ConcurrentHashMap<>();
  private final Map<String, KafkaConsumer<String, String>> consumers = new ConcurrentHashMap<>();

  private Client(String brokers) {
    this.brokers = brokers;
    this.groups = new Groups(brokers);
  }

  public static void main(String[] args) {
    Calls.serve(new Client(args[0])::handle);
  }

  private Object handle(String op, JsonNode call) throws Exception {
    return switch (op) {
      case "request" -> request(call);
      case "log" -> log(new File(call.get("folder").asText()));
      case "producer" -> producer(call);
      case "send" -> send(call);
      case "transaction" -> transaction(call);
      case "outcomes" -> outcomesOf(call.get("name").asText());
      case "consumer" -> consumer(call);
      case "poll" -> poll(call);
      default -> groups.handle(op, call);
    };
  }

  // --- raw requests
  // ---------------------------------------------------------------------------------

  /** Sends one request on a new connection. The body uses the field names of Kafka's schemas. */
  private static Object request(JsonNode call) throws Exception {
    String api = call.get("api").asText();
    short version = (short) call.get("version").asInt();
    ObjectNode body = (ObjectNode) call.get("body");
    if (call.has("record")) addRecord(body, call.get("record"));
    ApiMessage request = (ApiMessage) Class.forName(MESSAGES + api + "RequestDataJsonConverter")
        .getMethod("read", JsonNode.class, short.class).invoke(null, body, version);
    ApiKeys key = ApiKeys.forId(request.apiKey());
    var header = new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version).setCorrelationId(1).setClientId("trial");
    ByteBuffer handle;
    try (Socket socket = new Socket(call.get("host").asText(), call.get("port").asInt())) {
      socket.setSoTimeout(call.get("timeoutMs").asInt());
      send(socket, header, key.requestHeaderVersion(version), request, version);
      var in = new DataInputStream(socket.getInputStream());
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      handle = ByteBuffer.wrap(bytes);
    } catch (IOException lost) {
      return null;
    }
    var readable = new ByteBufferAccessor(handle);
    new ResponseHeaderData(readable, key.responseHeaderVersion(version));
    ApiMessage response = (ApiMessage) Class.forName(MESSAGES + api + "ResponseData").getConstructor().newInstance();
    response.read(readable, version);
    if (response instanceof FetchResponseData fetched) return fetched(fetched);
    return Class.forName(MESSAGES + api + "ResponseDataJsonConverter")
        .getMethod("write", response.getClass(), short.class).invoke(null, response, version);
  }

  private static void send(Socket socket, ApiMessage header, short headerVersion, ApiMessage request, short version)
      throws IOException {
    var cache = new ObjectSerializationCache();
    var buffer = ByteBuffer.allocate(header.size(cache, headerVersion) + request.size(cache, version));
    var writable = new ByteBufferAccessor(buffer);
    header.write(writable, cache, headerVersion);
    request.write(writable, cache, version);
    var out = new DataOutputStream(socket.getOutputStream());
    var framed = ByteBuffer.allocate(4 + buffer.position()).putInt(buffer.position()).put(buffer.flip());
    out.write(framed.array());
    out.flush();
  }

  /** Puts a batch of one record into the only partition of a Produce request. */
  private static void addRecord(ObjectNode body, JsonNode record) throws Exception {
    var bytes = new SimpleRecord(System.currentTimeMillis(), bytes(record.get("key")), bytes(record.get("value")));
    for (var method : MemoryRecords.class.getMethods()) {
      if (!method.getName().equals("withIdempotentRecords") || method.getParameterCount() != 5) continue;
      // Kafka 3.8 changed the type of the first parameter. Both types have a constant NONE.
      Object none = method.getParameterTypes()[0].getField("NONE").get(null);
      var batch = (MemoryRecords) method.invoke(null, none, record.get("producerId").asLong(),
          (short) record.get("producerEpoch").asInt(), record.get("sequence").asInt(), new SimpleRecord[] {bytes});
      var partition = (ObjectNode) body.get("topicData").get(0).get("partitionData").get(0);
      byte[] content = new byte[batch.sizeInBytes()];
      batch.buffer().duplicate().get(content);
      partition.put("records", content);
      return;
    }
    throw new IllegalStateException("this Kafka has no MemoryRecords.withIdempotentRecords");
  }

  private static byte[] bytes(JsonNode text) {
    return text.isNull() ? null : text.asText().getBytes(StandardCharsets.UTF_8);
  }

  /** The result for the first partition. */
  private static Object fetched(FetchResponseData response) throws Exception {
    if (response.responses().isEmpty()) return Map.of("errorCode", response.errorCode());
    Object partition = ((List<?>) get(response.responses().get(0), "partitions", "partitionResponses")).get(0);
    Object content = get(partition, "records", "recordSet");
    List<Object> records = new ArrayList<>();
    if (content != null) for (var batch : ((Records) content).batches()) add(batch, records);
    return Map.of("errorCode", get(partition, "errorCode"), "highWatermark", get(partition, "highWatermark"), "records", records);
  }

  /** Calls the first of these methods that exists. Kafka 3.0 renamed some of them. */
  private static Object get(Object of, String... names) throws Exception {
    for (String name : names) {
      try {
        return of.getClass().getMethod(name).invoke(of);
      } catch (NoSuchMethodException other) {
        // Try the next name.
      }
    }
    throw new NoSuchMethodException(String.join(", ", names));
  }

  // --- files ----------------------------------------------------------------------------------------

  /** Reads a replica's records from its files, so the broker does not have to be running. */
  private static List<Object> log(File folder) throws IOException {
    List<Object> records = new ArrayList<>();
    File[] segments = folder.listFiles((any, name) -> name.endsWith(".log"));
    if (segments == null) return records;
    Arrays.sort(segments);
    for (File segment : segments) {
      try (FileRecords content = FileRecords.open(segment, false)) {
        for (RecordBatch batch : content.batches()) add(batch, records);
      }
    }
    return records;
  }

  private static void add(RecordBatch batch, List<Object> records) {
    for (Record record : batch) {
      Map<String, Object> one = new HashMap<>();
      one.put("offset", record.offset());
      one.put("epoch", batch.partitionLeaderEpoch());
      if (batch.isControlBatch()) {
        one.put("key", null);
        one.put("value", "(" + ControlRecordType.parse(record.key()).name().toLowerCase() + ")");
        records.add(one);
        continue;
      }
      one.put("key", record.hasKey() ? StandardCharsets.UTF_8.decode(record.key()).toString() : null);
      one.put("value", record.hasValue() ? StandardCharsets.UTF_8.decode(record.value()).toString() : null);
      records.add(one);
    }
  }

  // --- producers and consumers ----------------------------------------------------------------------

  private Map<String, Object> settings(JsonNode call) {
    Map<String, Object> settings = new HashMap<>();
    call.get("settings").fields().forEachRemaining(entry -> settings.put(entry.getKey(), entry.getValue().asText()));
    settings.put("bootstrap.servers", brokers);
    settings.put("client.id", call.get("name").asText());
    return settings;
  }

  private Object producer(JsonNode call) {
    String name = call.get("name").asText();
    outcomes.put(name, new ArrayList<>());
    producers.put(name, new KafkaProducer<>(settings(call), new StringSerializer(), new StringSerializer()));
    return null;
  }

  private Object send(JsonNode call) {
    String name = call.get("name").asText();
    for (JsonNode given : call.get("records")) {
      String text = given.get("text").asText();
      var record = new ProducerRecord<String, String>(
          call.get("topic").asText(), call.get("partition").asInt(), given.get("key").textValue(), given.get("value").textValue());
      try {
        producers.get(name).send(record, (metadata, error) -> settled(name, text, metadata, error));
      } catch (RuntimeException rejected) {
        settled(name, text, null, rejected);
      }
    }
    return null;
  }

  private void settled(String name, String text, RecordMetadata metadata, Exception error) {
    Map<String, Object> outcome = new HashMap<>();
    outcome.put("text", text);
    outcome.put("offset", error == null ? metadata.offset() : null);
    outcome.put("error", error == null ? null : nameOf(error));
    var all = outcomes.get(name);
    synchronized (all) {
      all.add(outcome);
    }
  }

  /** Returns the name of the error, or null on success. */
  private Object transaction(JsonNode call) {
    var producer = producers.get(call.get("name").asText());
    try {
      switch (call.get("step").asText()) {
        case "init" -> producer.initTransactions();
        case "begin" -> producer.beginTransaction();
        case "commit" -> producer.commitTransaction();
        default -> producer.abortTransaction();
      }
      return null;
    } catch (RuntimeException error) {
      return nameOf(error);
    }
  }

  /**
   * A client-side timeout has the same class as a broker's. Only the client's message mentions a
   * duration.
   */
  private static String nameOf(Exception error) {
    Throwable cause = error.getClass() == KafkaException.class && error.getCause() != null ? error.getCause() : error;
    if (cause instanceof TimeoutException && String.valueOf(cause.getMessage()).matches("(?s).*\\d ?ms.*")) return "TIMEOUT";
    return Errors.forException(cause).name();
  }

  private Object outcomesOf(String name) {
    var all = outcomes.get(name);
    synchronized (all) {
      return new ArrayList<>(all);
    }
  }

  private Object consumer(JsonNode call) {
    var consumer = new KafkaConsumer<>(settings(call), new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(call.get("topic").asText(), call.get("partition").asInt())));
    consumers.put(call.get("name").asText(), consumer);
    return null;
  }

  private Object poll(JsonNode call) {
    var consumer = consumers.get(call.get("name").asText());
    List<Object> records = new ArrayList<>();
    long end = System.currentTimeMillis() + call.get("ms").asLong();
    synchronized (consumer) {
      for (long left; (left = end - System.currentTimeMillis()) > 0; ) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(left)))
          records.add(Map.of("offset", record.offset(), "value", String.valueOf(record.value())));
      }
    }
    return records;
  }
}
