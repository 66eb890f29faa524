import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Every write to ZooKeeper, read from the servers' transaction logs. No change is missed between
 * two queries, and no server has to be running.
 */
final class Metadata {
  /** A znode as of its last write. */
  static final class Znode {
    public String data;
    public int version;
    /** The zxid of its creation, which is the broker epoch of a registration. */
    public long created;
    /** The session that owns an ephemeral znode, or 0. */
    public long owner;
  }

  private final List<File> folders;
  private final Map<String, Znode> present = new HashMap<>();
  private final Map<String, List<Znode>> history = new HashMap<>();
  private long last = 0;

  Metadata(List<File> folders) {
    this.folders = folders;
  }

  /**
   * Returns a znode's current state, or all its states, including those from before it was
   * recreated.
   */
  synchronized Object answer(String op, JsonNode question) {
    catchUp();
    String path = question.get("path").asText();
    return op.equals("znode") ? present.get(path) : history.getOrDefault(path, List.of());
  }

  private interface Change {
    void apply();
  }

  /** A server that was down may lack some transactions, so all logs are merged. */
  private void catchUp() {
    Map<Long, Change> fresh = new TreeMap<>();
    for (File folder : folders) read(new File(folder, "version-2"), fresh);
    fresh.forEach((zxid, change) -> {
      change.apply();
      last = zxid;
    });
  }

  private void read(File folder, Map<Long, Change> fresh) {
    if (!folder.isDirectory()) return;
    try (var log = new FileTxnLog(folder)) {
      var at = log.read(last + 1);
      while (at.getHeader() != null) {
        TxnHeader header = at.getHeader();
        Record txn = at.getTxn();
        if (header.getZxid() > last) fresh.putIfAbsent(header.getZxid(), () -> apply(header, header.getType(), txn));
        if (!at.next()) break;
      }
      at.close();
    } catch (IOException unfinished) {
      // The log is being written. The next query reads the rest.
    }
  }

  private void apply(TxnHeader header, int type, Record txn) {
    if (txn instanceof CreateTxn create) {
      Znode znode = new Znode();
      znode.data = text(create.getData());
      znode.created = header.getZxid();
      znode.owner = create.getEphemeral() ? header.getClientId() : 0;
      keep(create.getPath(), znode);
    } else if (txn instanceof SetDataTxn set) {
      Znode before = present.get(set.getPath());
      Znode znode = new Znode();
      znode.data = text(set.getData());
      znode.version = set.getVersion();
      znode.created = before == null ? 0 : before.created;
      znode.owner = before == null ? 0 : before.owner;
      keep(set.getPath(), znode);
    } else if (txn instanceof DeleteTxn delete) {
      present.remove(delete.getPath());
    } else if (txn instanceof MultiTxn multi) {
      for (var part : multi.getTxns()) apply(header, part.getType(), parse(part.getType(), part.getData()));
    } else if (type == OpCode.closeSession) {
      present.values().removeIf(znode -> znode.owner == header.getClientId());
    }
  }

  private void keep(String path, Znode znode) {
    present.put(path, znode);
    history.computeIfAbsent(path, any -> new ArrayList<>()).add(znode);
  }

  private static Record parse(int type, byte[] data) {
    Record txn = switch (type) {
      case OpCode.create, OpCode.create2 -> new CreateTxn();
      case OpCode.setData -> new SetDataTxn();
      case OpCode.delete -> new DeleteTxn();
      default -> null;
    };
    if (txn == null) return null;
    try {
      txn.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(data)), "txn");
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
    return txn;
  }

  private static String text(byte[] data) {
    return data == null ? "" : new String(data, StandardCharsets.UTF_8);
  }
}
