/** The files and probe lines of scripted ZooKeeper servers. The first server leads epoch 1. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { counterOf, epochOf, makeZxid } from "../../../../src/model/zookeeper/txn.ts";
import { OP } from "../../decode/zookeeper-log.ts";
import { ZOOKEEPER_DATA } from "../../nodes/zookeeper-server.ts";
import { bytesOf, int, long } from "./encodings.ts";

const text = (value) => [int(value.length), ...Buffer.from(value)];
const fileOf = (server, name) => join(server.disk, ZOOKEEPER_DATA, "version-2", name);

export const create = (path, data = "", isEphemeral = false) => [
  int(OP.create),
  text(path),
  text(data),
  int(0),
  Number(isEphemeral),
  int(0),
];
export const setData = (path, data, version) => [
  int(OP.setData),
  text(path),
  text(data),
  int(version),
];
/** A write together with a check of the controller epoch. */
export function fenced(write) {
  const check = [int(OP.check), text("/controller_epoch"), int(1)];
  const parts = [check, write].map(([type, ...body]) => [type, int(bytesOf(body).length), body]);
  return [int(OP.multi), int(parts.length), parts];
}
/** Without `paths`, it is ZooKeeper 3.5's. */
export const closeSession = (paths) => [
  int(OP.closeSession),
  ...(paths === undefined ? [] : [int(paths.length), ...paths.flatMap(text)]),
];

export class ScriptedEnsemble {
  constructor({ zooKeepers }) {
    this.servers = zooKeepers;
    for (const server of zooKeepers) {
      mkdirSync(fileOf(server, ""), { recursive: true });
      this.emptyLog(server);
      server.turn("peer LOOKING ELECTION 0 0");
    }
    this.lead(zooKeepers[0], 1);
  }

  emptyLog(server) {
    writeFileSync(fileOf(server, "log.100000001"), Buffer.alloc(16));
  }

  lead(server, epoch) {
    this.leader = server;
    this.zxid = makeZxid(epoch, 0);
    writeFileSync(fileOf(server, "currentEpoch"), String(epoch));
    this.apply(server);
  }

  apply(server, digest = 0) {
    server.turn(
      `peer ${server === this.leader ? "LEADING" : "FOLLOWING"} BROADCAST ${this.zxid} ${digest}`,
    );
  }

  log(server, body) {
    const { zxid } = this;
    const txn = bytesOf([long(1), int(0), int(epochOf(zxid)), int(counterOf(zxid)), long(0)], body);
    const checksum = txn.reduce((sum, byte) => sum + byte, 0);
    appendFileSync(
      fileOf(server, "log.100000001"),
      bytesOf(long(checksum), int(txn.length), ...txn, 0x42),
    );
    server.turn();
  }

  commit(body, servers = this.servers) {
    this.zxid++;
    for (const server of servers) this.log(server, body);
    for (const server of servers) this.apply(server);
  }
}
