/** Commands for ZooKeeper client sessions. Only the model supports them. */
import type { Cluster } from "../../cluster/cluster.ts";
import { startClient } from "../../cluster/driver/model-clients.ts";
import { ZooKeeperSession } from "../../model/zookeeper/client.ts";
import type { ZooKeeperClient } from "../../model/zookeeper/client-api.ts";
import { ZkCode } from "../../model/zookeeper/txn.ts";
import {
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  SECOND,
} from "../../sim/index.ts";
import { codeName } from "../../workloads/zookeeper-tools.ts";
import { type Arguments, noSuch } from "../arguments.ts";
import { NO_RESPONSE } from "../notation.ts";
import type { Command } from "../session.ts";

export const ZOOKEEPER_COMMANDS: { readonly [name: string]: Command } = {
  // session s1 via=zk1,zk2 timeout=6s
  session(session, args) {
    const driver = session.model("session");
    const name = args.word("a name such as s1");
    const via = args.option("via")?.split(",");
    const nodes = via?.flatMap((target) => driver.nodes(target)) ?? driver.cluster.zooKeepers;
    const servers = nodes.map(({ id }) => id);
    const sessionTimeoutMs = args.duration("timeout", 6 * SECOND) / MILLISECOND;
    const zk = new ZkClient(driver.cluster, name, { servers, sessionTimeoutMs });
    driver.clients.set(name, zk);
    driver.until(() => zk.client.state === "connected", 60 * SECOND, `${name} to connect`);
    return zk.takeEvents();
  },

  // `zk s1 create /a text`, `zk s1 get /a`, `zk s1 events`
  zk(session, args) {
    session.model("zk");
    const zk = session.client<ZkClient>(args, "session");
    if (args.flag("events")) return zk.takeEvents();
    const limit = args.duration("within", 2 * SECOND);
    const name = args.word("an operation");
    const operation = readOperation(name, args, zk.client);
    args.finish();
    return [zk.run(name, operation(), limit)];
  },
};

class ZkClient {
  readonly type = "session";
  client!: ZooKeeperClient;
  #context!: ProcessContext;
  readonly #cluster: Cluster;
  readonly #states: string[] = [];
  readonly #lateResponses: string[] = [];

  constructor(cluster: Cluster, name: string, to: { servers: number[]; sessionTimeoutMs: number }) {
    this.#cluster = cluster;
    startClient(cluster, name, (context) => {
      const onStateChange = (state: string) => void this.#states.push(state);
      this.#context = context;
      this.client = new ZooKeeperSession(context, { ...to, onStateChange });
    });
  }

  /** Late responses and session state changes since the last call. */
  takeEvents(): string[] {
    const states = this.#states.splice(0).join(", ");
    return [...this.#lateResponses.splice(0), ...(states === "" ? [] : [`session: ${states}`])];
  }

  run(name: string, operation: Flow<string>, limit: Micros): string {
    const late = this.#lateResponses;
    let response: string | null = null;
    let hasTimedOut = false;
    const run = function* (): Flow<void> {
      response = yield* operation;
      if (hasTimedOut) late.push(`${name}: ${response}`);
    };
    this.#context.enter(() => void this.#context.spawn("operation", run()));
    hasTimedOut = !this.#cluster.advanceUntil(() => response !== null, limit);
    return response ?? NO_RESPONSE;
  }
}

function readOperation(name: string, args: Arguments, client: ZooKeeperClient): () => Flow<string> {
  const known = ["create", "get", "set", "delete", "fill", "sync"];
  if (!known.includes(name)) throw noSuch("operation", name, known);
  const path = name === "sync" ? "/" : args.word("a path");
  const data = name === "create" ? (args.maybeWord() ?? "") : "";
  const mode = name === "create" && args.flag("ephemeral") ? "ephemeral" : "persistent";
  const value = name === "set" ? args.word("data") : name === "fill" ? args.word("a count") : "";
  const version = name === "set" ? args.number("version", -1) : -1;
  return function* () {
    if (name === "sync") return codeName((yield* client.sync(path)).code);
    if (name === "delete") return codeName((yield* client.delete(path, -1)).code);
    if (name === "create") {
      return codeName((yield* client.create(path, data === "ephemeral" ? "" : data, mode)).code);
    }
    if (name === "get") {
      const { code, data, stat } = yield* client.getData(path);
      return code === ZkCode.OK ? `"${data}" version ${stat?.version}` : codeName(code);
    }
    if (name === "set") {
      const { code, stat } = yield* client.setData(path, value, version);
      return code === ZkCode.OK ? `OK, version ${stat?.version}` : codeName(code);
    }
    for (let i = 0; i < Number(value); i++) {
      const { code } = yield* client.create(`${path}-${i}`, "", "persistent");
      if (code !== ZkCode.OK) return codeName(code);
    }
    return `${Number(value)} created`;
  };
}
