/** Tests group administration in a simulated cluster. */
import { describe, expect, test } from "vitest";
import { type Flow, SECOND } from "../../../sim/index.ts";
import { type Admin, KafkaClientError, type OffsetAndMetadata } from "../api.ts";
import { type ClientMember, MemberCluster, type MemberOptions } from "../testing/group-members.ts";
import { createAdmin } from "./admin.ts";
import { type ResetTarget, resetOffsets } from "./reset-offsets.ts";

const ALL = [0, 1, 2, 3].map((partition) => ({ topic: "t", partition }));

class OperatedCluster extends MemberCluster {
  #operators = 0;

  /** Runs an admin call and returns its result or error code. */
  operate<T>(work: (admin: Admin) => Flow<T>, limit = 60): T | string {
    const outcomes: (T | string)[] = [];
    const { addresses, world } = this;
    const clientId = `operator${++this.#operators}`;
    const run = function* (admin: Admin): Flow<void> {
      try {
        outcomes.push(yield* work(admin));
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        outcomes.push(error.code);
      }
      admin.close();
    };
    const node = world.addNode({
      name: clientId,
      group: "client",
      factory: (context) => {
        const config = { "default.api.timeout.ms": 20_000 };
        context.spawn(clientId, run(createAdmin({ context, addresses, clientId, config })));
        return {};
      },
    });
    world.start(node);
    this.until(() => outcomes.length > 0, limit);
    return outcomes[0] as T | string;
  }

  /** A member that has read and committed three records of each partition. */
  reader(name: string, options: MemberOptions = {}): ClientMember {
    const config = { "auto.commit.interval.ms": 500, ...options.config };
    const member = this.client(name, { ...options, config });
    this.until(() => member.partitions.length > 0, 60);
    const before = member.read.length;
    for (const value of ["x", "y", "z"]) this.write(value);
    this.until(() => member.read.length === before + 12, 20);
    this.run(2);
    return member;
  }

  leave(member: ClientMember): void {
    member.leaving = true;
    this.until(() => this.of("MemberRemoved").length > 0, 20);
    this.run(1);
  }

  reset(target: ResetTarget, partitions = ALL): unknown {
    return this.operate((admin) => resetOffsets(admin, "g", partitions, target));
  }

  get offsets(): unknown {
    const committed = this.operate((admin) => admin.groups.committed("g"));
    if (typeof committed === "string") return committed;
    return committed.map(({ partition, offset }: OffsetAndMetadata) => `${partition}@${offset}`);
  }
}

describe("group administration", () => {
  test("[GRP-55] lists and describes a group, and cannot delete or reset one that has members", () => {
    const cluster = new OperatedCluster();
    cluster.reader("a");
    expect(cluster.operate((admin) => admin.groups.list())).toEqual([
      { group: "g", protocolType: "consumer", state: "Stable" },
    ]);
    expect(cluster.operate((admin) => admin.groups.describe("g"))).toMatchObject({
      state: "Stable",
      assignor: "range",
      coordinator: cluster.coordinator,
      members: [{ clientId: "a", groupInstanceId: null, partitions: ALL }],
    });
    expect(cluster.offsets).toEqual(["0@3", "1@3", "2@3", "3@3"]);
    expect(cluster.operate((admin) => admin.groups.delete("g"))).toBe("NON_EMPTY_GROUP");
    expect(cluster.reset({ kind: "earliest" })).toBe("NON_EMPTY_GROUP");
    const removal = cluster.operate((admin) => admin.groups.deleteOffsets("g", ALL));
    expect(removal).toBe("GROUP_SUBSCRIBED_TO_TOPIC");
  });

  test("[GRP-50] only members may commit while the group has members", () => {
    const cluster = new OperatedCluster();
    cluster.reader("a");
    const offsets = [{ topic: "t", partition: 0, offset: 0, leaderEpoch: -1, metadata: "" }];
    const commit = (admin: Admin) => admin.groups.commit("g", offsets);
    expect(cluster.operate(commit)).toBe("UNKNOWN_MEMBER_ID");
    expect(cluster.offsets).toEqual(["0@3", "1@3", "2@3", "3@3"]);
  });

  test("an empty group resumes from its reset offsets", () => {
    const cluster = new OperatedCluster();
    cluster.leave(cluster.reader("a"));
    cluster.reset({ kind: "shift", by: -1 });
    expect(cluster.offsets).toEqual(["0@2", "1@2", "2@2", "3@2"]);
    cluster.reset({ kind: "offset", offset: 99 }, ALL.slice(0, 2));
    expect(cluster.offsets).toEqual(["0@3", "1@3", "2@2", "3@2"]);
    cluster.reset({ kind: "earliest" }, ALL.slice(3));
    const b = cluster.client("b");
    cluster.until(() => b.read.length === 4, 60);
    expect([...b.read].sort()).toEqual(["2/2=z", "3/0=x", "3/1=y", "3/2=z"]);
  });

  test("[GRP-55] deletes an empty group's offsets, then the group", () => {
    const cluster = new OperatedCluster();
    cluster.leave(cluster.reader("a"));
    cluster.operate((admin) => admin.groups.deleteOffsets("g", ALL.slice(0, 2)));
    expect(cluster.offsets).toEqual(["2@3", "3@3"]);
    cluster.operate((admin) => admin.groups.delete("g"));
    expect(cluster.operate((admin) => admin.groups.list())).toEqual([]);
    expect(cluster.operate((admin) => admin.groups.describe("g"))).toMatchObject({ state: "Dead" });
    expect(cluster.operate((admin) => admin.groups.delete("g"))).toBe("GROUP_ID_NOT_FOUND");
  });

  test("retries a dead coordinator until it returns and responds with NOT_COORDINATOR", () => {
    const cluster = new OperatedCluster();
    cluster.leave(cluster.reader("a"));
    const { world } = cluster;
    const old = cluster.broker(cluster.coordinator);
    let diedAt = 0;
    const offsets = cluster.operate(function* (admin) {
      yield* admin.groups.committed("g");
      diedAt = world.now;
      world.at(diedAt, () => world.kill(old));
      world.at(diedAt + 12 * SECOND, () => world.start(old));
      return yield* admin.groups.committed("g");
    });
    expect(offsets).toHaveLength(4);
    expect(world.now - diedAt).toBeGreaterThan(12 * SECOND);
  });
});
