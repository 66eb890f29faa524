/** Tells what happened to the nodes, the quorum, the sessions and the controller. */

import { effectsOf } from "../../faults/plan.ts";
import { brokerPath } from "../../model/kafka/zookeeper/paths.ts";
import { formatZxid } from "../../model/zookeeper/txn.ts";
import { stopsGracefully } from "../../observe/declared-effects.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatTime, type Micros, type ObservationOf } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { diskBehindStop } from "../outcome/outages/failed-disk.ts";
import type { LogEntry } from "./event-log.ts";
import { fewNames, PRIORITY, type Sentence, TOGETHER } from "./sentence.ts";
import type { StorySources } from "./subject.ts";

const { input, major, useful, background, minor } = PRIORITY;

/** `#` stands for one node, and in the second wording for several. */
type Wording = readonly [singular: string, plural?: string];

interface Draft extends Omit<Sentence, "description"> {
  readonly wording: Wording;
  /** The time of the event on each node. */
  readonly nodes: Map<string, Micros>;
}

interface Occurrence extends Omit<LogEntry, "event"> {
  readonly marks?: Pick<Sentence, "displaced" | "symptom">;
}

const STOPS = {
  NodeKilled: ["# is killed", "# are killed"],
  NodePoweredOff: ["# loses power", "# lose power"],
  NodePaused: ["# is paused", "# are paused"],
  NodeExited: ["# exits", "# exit"],
} as const;

/** Of the nodes that exit for one reason, a short story has this many. */
const EXITS_TOLD = 3;

/** With `isAboutZooKeeper`, the state of each of its servers matters too. */
export function clusterSentences(
  sources: StorySources,
  isAboutZooKeeper: boolean,
  healsFrom: Micros,
): Sentence[] {
  const reader = new ClusterReader(sources, isAboutZooKeeper ? useful : minor, healsFrom);
  for (const entry of sources.log.entries) reader.read(entry);
  return reader.drafts.map(({ wording: [singular, several = singular], nodes, ...sentence }) => {
    const names = [...nodes.keys()].sort();
    const wording = nodes.size > 1 ? several : singular;
    const text = wording.replace("#", names.join(", "));
    const later = [...groupBy([...nodes], ([, at]) => formatTime(at))]
      .slice(1)
      .map(([time, same]) => `${same.map(([node]) => node).join(", ")} at ${time}`);
    return {
      ...sentence,
      description: later.length === 0 ? text : `${text} (${later.join("; ")})`,
      ...(nodes.size > 1 && { brief: wording.replace("#", fewNames(names) ?? names.join(", ")) }),
    };
  });
}

class ClusterReader {
  readonly drafts: Draft[] = [];
  readonly #sources: StorySources;
  readonly #serverPriority: number;
  readonly #healsFrom: Micros;
  readonly #sessions = new Map<number, { readonly owner: string; readonly since: Micros }>();
  readonly #expiring = new Set<number>();
  readonly #startedAt = new Map<string, Micros>();
  /** The nodes whose current process serves as the leader of a quorum, or believes so. */
  readonly #leaders = new Set<string>();
  /** The nodes whose current process has a connection to ZooKeeper. */
  readonly #connected = new Set<string>();
  readonly #expiredBrokers = new Set<string>();
  /** Why the current process of a node is about to exit, if it has said so. */
  readonly #fatalErrors = new Map<string, string>();
  readonly #failedNodes = new Set<string>();
  #zooKeeperLeader = "";
  #controller = "";
  #controllerEpoch = -1;
  #hasMajority = true;

  constructor(sources: StorySources, serverPriority: number, healsFrom: Micros) {
    this.#healsFrom = healsFrom;
    this.#sources = sources;
    this.#serverPriority = serverPriority;
    for (const { event, at } of sources.log.entries) {
      if (event.kind === "BrokerFenced" && event.reason === "session")
        this.#expiredBrokers.add(`${brokerName(event.broker)} ${at}`);
    }
  }

  read(entry: LogEntry): void {
    this.#readNode(entry);
    this.#readQuorum(entry);
    this.#readServerLog(entry);
    this.#readSession(entry);
    this.#readController(entry);
  }

  #tell(
    { at, node, marks }: Occurrence,
    kind: Sentence["kind"],
    priority: number,
    ...wording: Wording
  ): void {
    const same = this.drafts.findLast(
      (draft) => draft.at < at - TOGETHER || draft.wording[0] === wording[0],
    );
    const isTogether = same?.priority === priority && same.at >= at - TOGETHER;
    if (isTogether && wording.length > 1 && !same.nodes.has(node)) same.nodes.set(node, at);
    else this.drafts.push({ at, kind, priority, wording, nodes: new Map([[node, at]]), ...marks });
  }

  #readNode(entry: LogEntry): void {
    const { event, node, at } = entry;
    switch (event.kind) {
      case "NodeStarted":
        this.#startedAt.set(node, at);
        this.#leaders.delete(node);
        this.#connected.delete(node);
        this.#fatalErrors.delete(node);
        if (event.incarnation === 1) break;
        if (this.#isHealing(entry))
          this.#returned(entry, "healing restarts #", "healing restarts #");
        else this.#returned(entry, "# restarts", "# restart");
        break;
      case "NodeResumed":
        if (this.#isHealing(entry)) this.#returned(entry, "healing resumes #", "healing resumes #");
        else this.#returned(entry, "# resumes", "# resume");
        break;
      case "NodeKilled":
      case "NodePoweredOff":
      case "NodePaused":
      case "NodeExited":
        this.#stopped(entry, STOPS[event.kind]);
        if (event.kind === "NodePoweredOff" && event.losses.length > 0 && !this.#isWiped(entry))
          this.#tell(entry, "log", useful, "# loses unsynced data", "# lose unsynced data");
        break;
      case "QuorumNodeHalted":
        this.#fatalErrors.set(node, event.reason);
        break;
      case "ZkLoadFailed":
        this.#fatalErrors.set(node, event.reason);
        break;
      case "ClusterIdMismatch":
        this.#fatalErrors.set(node, "the cluster ID in meta.properties is not ZooKeeper's");
        break;
      case "LogDirectoryFailed": {
        // Without another directory, the broker exits.
        const marks = event.remaining > 0 ? { symptom: "offline directory" } : {};
        this.#tell({ node, at, marks }, "node", major, "a log directory of # goes offline");
      }
    }
  }

  /** After the load, a node comes back by itself only if its fault has run its course, or it had exited. */
  #isHealing({ node, at }: LogEntry): boolean {
    if (at < this.#healsFrom) return false;
    const ended = this.#sources.faults.filter(
      ({ end, targets }) => end === at && targets.includes(node),
    );
    if (ended.length > 0)
      return ended.some(({ at: from, fault }) => at < from + (fault.duration ?? Infinity));
    return at === this.#healsFrom || this.#isBounced({ node, at });
  }

  /** A supervisor pauses before it restarts a process, and healing does not. */
  #isBounced({ node, at }: Occurrence): boolean {
    if (at < this.#healsFrom) return false;
    const kinds = this.#sources.log.entries
      .filter((other) => other.at === at && other.node === node)
      .map(({ event }) => event.kind);
    return kinds.includes("NodeStarted") && kinds.some((kind) => kind in STOPS);
  }

  /** The fault's own sentence says what a wiped disk loses. */
  #isWiped({ node, at }: LogEntry): boolean {
    return this.#sources.faults.some(
      (fault) =>
        fault.at === at &&
        fault.targets.includes(node) &&
        effectsOf(fault).disk?.loses === "everything",
    );
  }

  #stopped(entry: LogEntry, wording: Wording): void {
    const { node, at } = entry;
    const { faults, world } = this.#sources;
    const last = faults.findLast((fault) => fault.at <= at && fault.targets.includes(node));
    const isPlanned =
      (last !== undefined && stopsGracefully(effectsOf(last))) ||
      world.nodeNamed(node)?.group === "client";
    const isExit = entry.event.kind === "NodeExited";
    const isCutShort =
      entry.event.kind === "NodeKilled" && last?.end === at && stopsGracefully(effectsOf(last));
    const reason = isExit ? this.#reasonForExit(entry) : undefined;
    if (reason !== undefined) {
      const place = Math.min(this.#failedNodes.add(node).size, EXITS_TOLD);
      const occurrence = { node, at, marks: { symptom: `exit ${place}: ${reason}` } };
      this.#tell(occurrence, "node", major, `# exits: ${reason}`, `# exit: ${reason}`);
    } else if (isCutShort) {
      const occurrence = { node, at, marks: { symptom: "unfinished shutdown" } };
      const wording = this.#isHealing(entry) ? "healing kills #" : "# is killed";
      this.#tell(occurrence, "node", major, `${wording} before its shutdown has finished`);
    } else if (last?.at !== at && this.#isBounced(entry) && this.#isHealing(entry))
      this.#tell(entry, "node", useful, "healing stops #", "healing stops #");
    else if (last?.at !== at)
      this.#tell(entry, "node", isPlanned && isExit ? minor : major, ...wording);
    const { voters, running } = this.#votersAt(at);
    if (!this.#hasMajority || !voters.includes(node) || running > voters.length / 2) return;
    this.#hasMajority = false;
    const quorum = world.nodeNamed(node)?.group === "zookeeper" ? "ZooKeeper" : "KRaft";
    const count = `${running} of ${plural(voters.length, quorum === "KRaft" ? "voter" : "server")}`;
    // A short pause ends before any peer notices it.
    const state =
      entry.event.kind === "NodePaused" ? "cannot commit during the pause" : "has no quorum";
    const occurrence = { node, at, marks: { displaced: [node] } };
    this.#tell(occurrence, "quorum", input, `${quorum} ${state}: ${count} running`);
  }

  #reasonForExit({ node, at }: LogEntry): string | undefined {
    const stop = this.#sources.watch.stopsOf(node).findLast((own) => own.at === at);
    const failed = stop && diskBehindStop(this.#sources, node, stop);
    return failed ? `the ${failed.disk} is ${failed.state}` : this.#fatalErrors.get(node);
  }

  #returned(entry: LogEntry, ...wording: Wording): void {
    const { voters, running } = this.#votersAt(entry.at);
    this.#hasMajority ||= running > voters.length / 2;
    this.#tell(entry, "node", useful, ...wording);
  }

  #votersAt(at: Micros): { readonly voters: readonly string[]; readonly running: number } {
    const { watch } = this.#sources;
    const voters = watch.votersAt(at);
    return {
      voters,
      running: voters.filter((voter) => watch.machineAt(voter, at) === "running").length,
    };
  }

  #readQuorum(entry: LogEntry): void {
    const { event, node } = entry;
    if (event.kind === "ZkLeaderServing") {
      this.#leaders.add(node);
      const occurrence = { ...entry, marks: { displaced: [this.#zooKeeperLeader] } };
      this.#zooKeeperLeader = node;
      this.#tell(
        occurrence,
        "quorum",
        major,
        `ZooKeeper elects # as its leader, epoch ${event.epoch}`,
      );
    } else if (event.kind === "ZkStateChanged") this.#serverChanged(entry, event);
    else if (event.kind === "QuorumRoleChanged") {
      if (event.role === "leader") {
        this.#leaders.add(node);
        this.#tell(entry, "quorum", useful, `the KRaft quorum elects #, epoch ${event.epoch}`);
      } else if (this.#leaders.delete(node))
        this.#tell(entry, "quorum", minor, "# stops leading the KRaft quorum");
    }
  }

  #serverChanged(entry: LogEntry, { state }: ObservationOf<"ZkStateChanged">): void {
    if (state === "FOLLOWING")
      this.#tell(entry, "quorum", minor, "# becomes a follower", "# become followers");
    if (state !== "LOOKING") return;
    if (!this.#leaders.delete(entry.node)) {
      const priority = Math.max(this.#serverPriority, background);
      this.#tell(
        entry,
        "quorum",
        priority,
        "# looks for a ZooKeeper leader",
        "# look for a ZooKeeper leader",
      );
    } else if (entry.node === this.#zooKeeperLeader)
      this.#tell(
        entry,
        "quorum",
        this.#hasMajority ? major : minor,
        "# steps down, so ZooKeeper has no leader",
      );
    else this.#tell(entry, "quorum", useful, "the former ZooKeeper leader # steps down");
  }

  #readServerLog(entry: LogEntry): void {
    const { event } = entry;
    const tell = (priority: number, wording: string): void =>
      this.#tell(entry, "log", priority, wording);
    switch (event.kind) {
      case "ZkLoadFailed":
        tell(major, `# cannot load its data: ${event.reason}`);
        break;
      case "ZkTransactionsMissing":
        tell(major, `#'s files lack transactions after ${formatZxid(event.from)}`);
        break;
      case "ZkEpochEstablished":
        tell(
          minor,
          `# establishes epoch ${event.epoch}, with its log at ${formatZxid(event.lastZxid)}`,
        );
        break;
      case "ZkLogLoaded":
        tell(this.#serverPriority, `# loads its log up to ${formatZxid(event.lastZxid)}`);
        break;
      case "ZkTruncated":
        tell(useful, `# truncates its log to ${formatZxid(event.to)}`);
        break;
      case "ZkSnapshotInstalled":
        if (event.source === "leader")
          tell(this.#serverPriority, `# installs a snapshot at ${formatZxid(event.zxid)}`);
        break;
      case "ZkLogged":
      case "ZkApplied": {
        const verb = event.kind === "ZkLogged" ? "log" : "commit";
        const zxid = formatZxid(event.zxid);
        this.#tell(entry, "record", background, `# ${verb}s ${zxid}`, `# ${verb} ${zxid}`);
      }
    }
  }

  #readSession(entry: LogEntry): void {
    const { event, node, at } = entry;
    switch (event.kind) {
      case "ZkClientState":
        if (event.state === "connected") {
          this.#sessions.set(event.session, { owner: node, since: at });
          this.#connected.add(node);
        } else if (this.#connected.delete(node) && event.state === "disconnected")
          this.#tell(
            entry,
            "node",
            background,
            "# loses its connection to ZooKeeper",
            "# lose their connections to ZooKeeper",
          );
        break;
      case "ZkSessionExpiring":
        this.#expiring.add(event.session);
        break;
      case "SessionClosed":
        this.#sessionClosed(event.session, event.paths, at);
        break;
      case "BrokerSessionExpired":
        this.#tell(
          entry,
          "session",
          background,
          "# gives up its ZooKeeper session as expired",
          "# give up their sessions as expired",
        );
        break;
      case "LivenessChanged":
        if (!event.isKRaft) {
          if (event.isLive)
            this.#tell(
              entry,
              "session",
              useful,
              "# registers in ZooKeeper",
              "# register in ZooKeeper",
            );
        } else if (event.isLive)
          this.#tell(entry, "session", useful, "# is unfenced", "# are unfenced");
        else if (this.#expiredBrokers.has(`${node} ${at}`))
          this.#tell(
            entry,
            "session",
            major,
            "#'s session expires, and the controller fences it",
            "the sessions of # expire, and they are fenced",
          );
        else if (!this.#isUnregistered(entry))
          this.#tell(entry, "session", useful, "# is fenced", "# are fenced");
    }
  }

  #isUnregistered({ node, at }: LogEntry): boolean {
    const request = this.#sources.watch.operator.last(
      at,
      (operation) => operation.kind === "unregister" && brokerName(operation.broker) === node,
    );
    return request !== undefined;
  }

  /** An expiry counts only once it is committed. Real servers do not show why they close a session. */
  #sessionClosed(session: number, paths: readonly string[], at: Micros): void {
    const broker = paths
      .map((path) => Number(path.split("/").at(-1)))
      .find((id) => paths.includes(brokerPath(id)));
    const { owner, since = at } = this.#sessions.get(session) ?? {};
    const node = broker === undefined ? owner : brokerName(broker);
    const isExpired = this.#expiring.has(session);
    if (node === undefined || (broker === undefined && !isExpired)) return;
    const old = since < (this.#startedAt.get(node) ?? 0) ? "old " : "";
    const verb = isExpired ? "expire" : "end";
    const priority = broker === undefined ? this.#serverPriority : input;
    this.#tell(
      { node, at },
      "session",
      priority,
      `#'s ${old}ZooKeeper session ${verb}s`,
      `the ${old}ZooKeeper sessions of # ${verb}`,
    );
  }

  #readController(entry: LogEntry): void {
    const { event } = entry;
    if (event.kind === "ControllerElected") {
      const occurrence = { ...entry, marks: { displaced: [this.#controller] } };
      this.#controllerEpoch = event.controllerEpoch;
      this.#controller = entry.node;
      this.#tell(
        occurrence,
        "controller",
        major,
        `# becomes the controller, epoch ${event.controllerEpoch}`,
      );
    } else if (event.kind === "ControllerResigned") {
      const isStale = event.controllerEpoch < this.#controllerEpoch;
      this.#tell(
        entry,
        "controller",
        isStale ? input : major,
        isStale ? "the former controller # resigns" : "# resigns as the controller",
      );
    } else if (event.kind === "ControlledShutdownServed" && event.remaining > 0) {
      const left = `it still leads ${plural(event.remaining, "partition")}`;
      this.#tell(
        entry,
        "rejection",
        useful,
        `# refuses ${brokerName(event.stopping)}'s controlled shutdown: ${left}`,
      );
    }
  }
}
