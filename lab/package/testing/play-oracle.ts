/**
 * Replays what the playground shows on a plain story session, and reads its logs naively. It shares no code
 * with the playground, or with the status that the playground takes from the core. Values must be unique.
 */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import type { DrivenMember } from "../../../src/cluster/driver/types.ts";
import { modelSession } from "../../../src/stories/commands/cluster.ts";
import { execute } from "../../../src/stories/commands/index.ts";
import { linkOf, readBoard } from "./play-page.ts";

export class Replay {
  readonly driver;
  /** When each value was handed to the producer, in microseconds. */
  readonly sentAt = new Map<string, number>();
  readonly acknowledged = new Map<string, { at: number; acks: number }>();
  readonly failed = new Set<string>();
  /** Who appended each value, and how. */
  readonly appends: { value: string; broker: number; asLeader: boolean }[] = [];
  /** The nodes that received a Produce request. */
  readonly producedTo = new Set<string>();
  readonly processed = new Map<string, string[]>();
  readonly assigned = new Map<string, number[]>();
  readonly #compacted = new Set<string>();
  readonly #session;
  #acks = "all";

  constructor(scene: readonly string[], link: URLSearchParams) {
    this.#session = modelSession(scene[0]);
    this.driver = this.#session.driver;
    const { world } = this.driver;
    this.#watch();
    this.driver.boot();
    for (const command of scene.slice(1)) this.#execute(command);
    const zero = world.now;
    const micros = (seconds: string | null) => zero + Math.round(Number(seconds) * 1e6);
    for (const [time, ...words] of link.getAll("a").map((action) => action.split(" "))) {
      if (micros(time) > micros(link.get("t"))) break;
      world.runUntil(micros(time));
      this.#execute(words.join(" "));
    }
    world.runUntil(micros(link.get("t")));
    for (const [name, client] of this.driver.clients) {
      if (client.type !== "member") continue;
      const events = (client as DrivenMember).takeEvents();
      this.processed.set(
        name,
        events.flatMap((one) => (one.kind === "processed" ? one.value : [])),
      );
      const own = new Set<number>();
      for (const event of events)
        for (const { partition } of "partitions" in event ? event.partitions : [])
          own[event.kind === "assigned" ? "add" : "delete"](partition);
      this.assigned.set(name, [...own]);
    }
  }

  #execute(command: string): void {
    const [verb, ...words] = command.split(" ");
    const records = verb === "send" ? words.slice(2) : verb === "produce" ? words.slice(1) : [];
    for (const record of records.filter((word) => !word.includes("="))) {
      const value = record.split(":").at(-1) as string;
      this.sentAt.set(value, this.driver.world.now);
      // Only scenes send raw requests, and those succeed.
      if (verb === "produce") this.acknowledged.set(value, { at: 0, acks: -1 });
    }
    this.#acks = /^(?:producer|alter) p1 .*acks=(\w+)/.exec(command)?.[1] ?? this.#acks;
    execute(this.#session, command);
  }

  #watch(): void {
    const { observers, network } = this.driver.world;
    observers.on("RecordAcknowledged", ({ value, acks }, _node, at) => {
      this.acknowledged.set(value, { at, acks });
    });
    observers.on("RecordFailed", ({ value }) => void this.failed.add(value));
    observers.on("LogAppended", ({ batch, broker, asLeader }) => {
      for (const { value } of batch.records) this.appends.push({ value, broker, asLeader });
    });
    observers.on("LogCleaned", ({ removed }) => {
      for (const { batch, positions } of removed)
        for (const position of positions) this.#compacted.add(batch.records[position].value);
    });
    network.tap = {
      sent: (_from, to, _service, message) => {
        if (message?.api === "Produce" && !message.response)
          this.producedTo.add(this.driver.world.node(to).name);
      },
      arrived: () => {},
    };
  }

  get partitions() {
    const { length } = this.driver.cluster.view.topics.get("orders") ?? [];
    return Array.from({ length }, (_, partition) => ({ topic: "orders", partition }));
  }

  leader(partition = 0): number {
    return this.driver.state({ topic: "orders", partition })?.leader ?? -1;
  }

  log(broker: number, partition = 0) {
    return this.driver.logs({ topic: "orders", partition }).find((log) => log.broker === broker);
  }

  /** The offsets of a value in the leader's log. */
  offsets(value: string, partition = 0): number[] {
    const records = this.log(this.leader(partition), partition)?.records ?? [];
    return records.flatMap((record) => (record.value === value ? record.offset : []));
  }

  /** How many times the group has processed a value. */
  times(value: string): number {
    return [...this.processed.values()].flat().filter((one) => one === value).length;
  }

  /** Seconds until a value was acknowledged. */
  took(value: string): number {
    return ((this.acknowledged.get(value)?.at ?? Infinity) - (this.sentAt.get(value) ?? 0)) / 1e6;
  }

  /** Counts each value's copies in the leaders' logs. Returns null while a partition has no working leader. */
  copies(): Map<string, number> | null {
    const copies = new Map([...this.#compacted].map((value) => [value, 1]));
    for (const id of this.partitions) {
      const broker = this.leader(id.partition);
      if (this.log(broker, id.partition)?.state?.role !== "leader") return null;
      // These include the records that retention has deleted.
      for (const { value } of this.driver.history.records({ ...id, broker }))
        copies.set(value, (copies.get(value) ?? 0) + 1);
    }
    return copies;
  }

  /** True if the machines, the links and the ISR leave no way for a write to be acknowledged. */
  isBlocked(partition: number): boolean {
    const { world, view } = this.driver.cluster;
    const { leader = -1, isr = [] } = this.driver.state({ topic: "orders", partition }) ?? {};
    if (leader < 0 || this.log(leader, partition)?.state?.role !== "leader") return true;
    const own = world.nodeNamed(`b${leader}`);
    const reaches = (name: string) => {
      const { id, running, paused } = world.nodeNamed(name);
      return (
        running &&
        !paused &&
        world.network.link(id, own.id).open &&
        world.network.link(own.id, id).open
      );
    };
    if (own.paused || !reaches("p1")) return true;
    const { length } = view.partition("orders", partition).assignment.replicas;
    const min = Math.min(
      length,
      Number(view.settings.overridesOf("orders")["min.insync.replicas"]),
    );
    return this.#acks === "all" && (isr.length < min || !isr.every((id) => reaches(`b${id}`)));
  }
}

/** The statuses that tell the learner that writes work. */
const WORKING = ["in-sync", "under-replicated", "at-min-isr", "no-quorum", "only-weak-acks"];
const MARKERS: { [value: string]: string } = { "(commit)": "✓", "(abort)": "✗" };

/** Checks the paused page's records and status against a replay of its link, which it returns. */
export async function expectTrueBoard(page: Page): Promise<Replay> {
  const link = await linkOf(page);
  const story = (await page.locator(".course pre").textContent()) ?? "";
  const run = new Replay(story.split("\n\n")[1].split("\n").slice(0, -1), link);
  const board = await readBoard(page);
  const where = `#${link}`;
  expect(board.sentence, where).not.toMatch(/[?{}]|undefined|-1\b(?<!orders-1)/);
  expectLogs(board, run, where);
  for (const { name, values } of board.read)
    expect(values, where).toEqual(run.processed.get(name)?.slice(-8));
  for (const { value, outcome } of board.sent) {
    expect(outcome === "acknowledged", `${value} ${where}`).toBe(run.acknowledged.has(value));
    if (run.failed.has(value)) expect(outcome, where).toBe("failed");
  }
  expect(board.totals.acknowledged, where).toBe(run.acknowledged.size);
  expect(board.totals.read, where).toBe(new Set([...run.processed.values()].flat()).size);
  expectHarm(board, run, where);
  const blocked = run.partitions.filter(({ partition }) => run.isBlocked(partition));
  expect(board.blocked, where).toEqual(
    expect.arrayContaining(blocked.map((id) => `orders-${id.partition}`)),
  );
  if (blocked.length > 0) expect(WORKING, where).not.toContain(board.status);
  // A follower that has yet to resume fetching also holds writes up, which the links do not show.
  else if (/^(no-leader|leader-(stopped|cut)|min-isr|isr-(stopped|cut))$/.test(board.status))
    expect.fail(`nothing blocks writes, but the status is ${board.status}: ${where}`);
  return run;
}

type Board = Awaited<ReturnType<typeof readBoard>>;

function expectLogs(board: Board, run: Replay, where: string): void {
  for (const id of run.partitions) {
    const assigned =
      run.driver.cluster.view.partition("orders", id.partition).assignment?.replicas ?? [];
    const logs = run.driver.logs(id).filter(({ broker }) => assigned.includes(broker));
    const end = Math.max(...logs.map(({ state }) => state.logEndOffset));
    for (const { broker, state, records } of logs) {
      const { cells = [] } =
        board.logs.find(({ replica }) => replica === `orders-${id.partition} b${broker}`) ?? {};
      const all = records.map(
        ({ offset, value }) =>
          `${offset} ${MARKERS[value] ?? value}${offset < state.highWatermark ? "" : "?"}`,
      );
      // A lane has room for at least the last three offsets.
      const least = records.filter(({ offset }) => offset >= end - 3).length;
      expect(cells, `b${broker} ${where}`).toEqual(
        all.slice(all.length - Math.max(least, cells.length)),
      );
    }
  }
}

function expectHarm(board: Board, run: Replay, where: string): void {
  const lost = board.sent.flatMap(({ value, isLost }) => (isLost ? value : []));
  expect(board.totals.lost, where).toBe(lost.length);
  const copies = run.copies();
  if (copies === null) return;
  const missing = [...run.acknowledged].filter(([value]) => !copies.has(value));
  // With acks=0, a record that no broker has appended may still be on its way.
  const certain = missing.filter(
    ([value, { acks }]) => acks !== 0 || run.appends.some((one) => one.value === value),
  );
  expect(lost, where).toEqual(expect.arrayContaining(certain.map(([value]) => value)));
  expect(
    missing.map(([value]) => value),
    where,
  ).toEqual(expect.arrayContaining(lost));
  const twice = [...copies].filter(([value, count]) => count > 1 && !(value in MARKERS));
  expect(board.totals.duplicated, where).toBe(twice.length);
}
