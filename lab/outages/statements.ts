/**
 * Reads the description of a span as a user would, and tests each of its statements against a running
 * trial.
 */

import { actsLike } from "../../src/faults/alike.ts";
import type { FaultKind } from "../../src/faults/plan.ts";
import { MILLISECOND, SECOND } from "../../src/sim/index.ts";
import type { Partition } from "../recount/metadata.ts";
import type { Connection, Witness } from "./witness.ts";

type Rule = readonly [
  pattern: RegExp,
  test: (first: string, second: string, third: string) => boolean,
];

/** A series of backoffs includes the quick attempts between them. */
const ATTEMPT = 100 * MILLISECOND;

const FAULT_OF: { readonly [condition: string]: readonly FaultKind[] } = {
  "stalled disk": ["disk-stall"],
  "slow disk": ["slow-disk"],
  "failing disk": ["io-error"],
  "hung disk": ["disk-hang"],
  "full disk": ["disk-full"],
  "slow link": ["latency", "bandwidth"],
  "lossy link": ["loss"],
};

const ERROR_WITHOUT: { readonly [sought: string]: string } = {
  leader: "LEADER_NOT_AVAILABLE for Metadata",
  coordinator: "COORDINATOR_NOT_AVAILABLE for FindCoordinator",
  "producer ID": "COORDINATOR_LOAD_IN_PROGRESS for InitProducerId",
};

const idOf = (broker: string): number => Number(broker.slice(1));

/** A statement that no rule knows is false. */
function satisfies(text: string, rules: readonly Rule[]): boolean {
  for (const [pattern, test] of rules) {
    const [whole, first = "", second = "", third = ""] = pattern.exec(text) ?? [];
    if (whole === text) return test(first, second, third);
  }
  return false;
}

export class Statements {
  readonly #witness: Witness;
  readonly #name: string;
  readonly #partition: Partition | undefined;
  readonly #leader: string;

  constructor(witness: Witness, partition: string) {
    this.#witness = witness;
    this.#name = partition;
    this.#partition = witness.monitor.metadata.partitions.get(partition);
    this.#leader = `b${this.#partition?.leader}`;
  }

  areTrue(description: string): boolean {
    const roles = /the (leader|coordinator|controller) (b\d|ctl\d)( of \S+-\d)?/g;
    const hasRoles = [...description.matchAll(roles)].every(
      ([, role, node]) =>
        node === (role === "controller" ? this.#witness.controller : this.#leader),
    );
    const [, setting] = / \(([\w.]+)\)$/.exec(description) ?? [];
    const isKRaft = this.#witness.world.nodesOf("zookeeper").length === 0;
    if (setting === `${isKRaft ? "zookeeper" : "broker"}.session.timeout.ms`) return false;
    const clauses = description
      .replace(roles, "$2")
      .replace(/(?<=\d), (?=\w+\d)/g, " and ")
      .replace(/ \([\w.]+\)(?=;|$)/g, "")
      .split("; ");
    return hasRoles && clauses.every((clause) => this.#isTrue(clause));
  }

  #isTrue(clause: string): boolean {
    const { monitor, world, rebalancing, dueExpiries } = this.#witness;
    const { isr = [], replicas = 0, topic = "" } = this.#partition ?? {};
    const consumers = world.nodes
      .map(({ name }) => name)
      .filter((name) => /^c\d/.test(name) && this.#witness.runs(name));
    return satisfies(clause, [
      [
        /(.*?(b\d(?: and b\d)*)), (?:each of )?which (.*)/,
        (main, nodes, condition) => this.#isTrue(main) && this.#isTrue(`${nodes} ${condition}`),
      ],
      [/(?:ZooKeeper|KRaft) has no quorum/, () => monitor.sample().noQuorum === 1],
      [
        /\w+ waits for a (\w+ disk) on (\w+(?: and \w+)*)(?: to elect a leader)?/,
        (disk, voters) => this.#isTrue(`${voters} has a ${disk}`),
      ],
      [
        /its coordinator ((b\d) .*)/,
        (rest, broker) =>
          monitor.metadata.partitions.get("__transaction_state-0")?.leader === idOf(broker) &&
          this.#isTrue(rest),
      ],
      [/no controller is active/, () => monitor.sample().noController === 1],
      [
        /no controller is active until (b\d)'s session expires/,
        (broker) =>
          monitor.sample().noController === 1 &&
          broker === this.#witness.controller &&
          monitor.metadata.brokers.has(idOf(broker)),
      ],
      [/\S+ waits for (\S+) to write/, (producer) => world.nodeNamed(producer)?.group !== "broker"],
      [/\S+ (?:does not exist|has yet to be created)/, () => this.#partition === undefined],
      [/\S+ has no leader(?:, and waits for .*)?/, () => this.#partition?.leader === -1],
      [
        /the ISR(?: of \S+)? (?:lacks (.*), and )?needs (\d) replicas(?:, but the partition has \d)?/,
        (missing, required) =>
          isr.length < Number(required) &&
          (missing.match(/b\d/g) ?? []).filter((broker) => !isr.includes(idOf(broker))).length ===
            replicas - isr.length &&
          Number(required) === Math.min(replicas, monitor.minIsrOf(topic)),
      ],
      [/a transaction of \S+ is still open/, () => this.#witness.hasOpenTransaction(this.#name)],
      [
        /([a-z]+) gets no coordinator/,
        (group) =>
          !rebalancing.has(group) &&
          consumers.every((one) => this.#witness.errors.has(`${one} ${ERROR_WITHOUT.coordinator}`)),
      ],
      [/no member of \S+ is running/, () => consumers.length === 0],
      [
        /(?:no running member of \S+ owns )?(\S+-\d)(?: is free, and waits for a heartbeat of \S+)?/,
        (name) => consumers.every((member) => !this.#witness.process(member).assigned.has(name)),
      ],
      [
        /(\S+) is rebalancing(?:, and waits for (?:\S+ to rejoin|more members))?/,
        (group) => rebalancing.has(group),
      ],
      [
        /\S+ waits for the session of (\S+) to expire/,
        (member) => dueExpiries.add(member).has(member),
      ],
      // The coordinator may move after this moment, which a witness cannot know yet.
      [/a new coordinator restarts that timer/, () => dueExpiries.size > 0],
      [/the partition's last owner ((\S+) .*)/, (rest) => this.#isTrue(rest)],
      [
        /(\w+\d(?: and \w+\d)*) (.*)/,
        (nodes, predicate) => nodes.split(" and ").every((node) => this.#has(node, predicate)),
      ],
    ]);
  }

  #has(node: string, predicate: string): boolean {
    return satisfies(predicate, [
      [/(.*?), and (.*)/, (first, second) => this.#has(node, first) && this.#has(node, second)],
      ...this.#ofMachine(node),
      ...(node.startsWith("b") ? this.#ofReplica(node) : []),
      ...this.#ofClient(node),
    ]);
  }

  #ofMachine(node: string): Rule[] {
    const { world, trial, arrivals, connections } = this.#witness;
    const { running, paused, incarnation } = this.#witness.node(node);
    const servers = world.nodesOf("zookeeper").filter(({ name }) => this.#witness.runs(name));
    const replicas = Array.from({ length: this.#partition?.replicas ?? 0 }, (_, i) => `b${i + 1}`);
    const hasFault = (condition: string, peer: string): boolean =>
      trial.injector.inForce.some(
        ({ kind, targets }) =>
          actsLike(kind, ...(FAULT_OF[condition] ?? [])) &&
          (targets.includes(node) || targets.includes(peer)),
      );
    const hadFault = (...kinds: FaultKind[]): boolean =>
      trial.injector.applied.some(
        ({ kind, targets }) => actsLike(kind, ...kinds) && targets.includes(node),
      );
    return [
      [/is down/, () => !running],
      [/is down with a (\w+ disk)/, (disk) => !running && hadFault(...(FAULT_OF[disk] ?? []))],
      [/is paused/, () => running && paused],
      [/has restarted(?: since the connection was opened)?/, () => running && incarnation > 1],
      [
        /(?:is|are) cut off from ZooKeeper/,
        () => servers.every(({ name }) => this.#witness.isCut(node, name)),
      ],
      [
        /is cut off from every replica of \S+/,
        () => replicas.every((broker) => this.#witness.isCut(node, broker)),
      ],
      [/(?:is|are) cut off from (\w+)/, (peer) => this.#witness.isCut(node, peer)],
      [
        /awaits a (?:delayed message|dropped message|TCP retransmission) on its link to (\w+)/,
        (peer) =>
          (arrivals.get(`${node} ${peer}`) ?? 0) >= world.now ||
          [...connections].some(
            ({ client, server, blocked }) => client === node && server === peer && blocked.size > 0,
          ),
      ],
      [/has a (\w+ \w+)(?: to (\w+))?/, hasFault],
      [
        /is (?:syncing its \w+ \w+ to|starting on|shutting down on) a (\w+ disk)/,
        (disk) => running && hasFault(disk, node),
      ],
      [
        /is shutting down/,
        () =>
          running &&
          trial.injector.inForce.some(
            ({ kind, targets }) => actsLike(kind, "stop") && targets.includes(node),
          ),
      ],
      [
        /was killed while a (\w+ disk) held up its shutdown/,
        (disk) => incarnation > 1 && hadFault(...(FAULT_OF[disk] ?? [])),
      ],
    ];
  }

  #ofReplica(node: string): Rule[] {
    const name = this.#name;
    const { isr = [], leaderEpoch = 0 } = this.#partition ?? {};
    const { roles, logEnds, highWatermarks } = this.#witness.process(node);
    const role = roles.get(name);
    const isRegistered = this.#witness.monitor.metadata.brokers.has(idOf(node));
    const end = logEnds.get(name) ?? 0;
    const isBehind = (follower: string): boolean =>
      (this.#witness.process(follower).logEnds.get(name) ?? 0) < end;
    return [
      [/has an offline log directory/, () => this.#witness.process(node).hasFailedDirectory],
      [/still has its session/, () => isRegistered],
      [/waits for its old session to expire/, () => isRegistered && role?.leads !== true],
      [/has not rejoined the cluster|has no ZooKeeper session|is fenced/, () => !isRegistered],
      [
        /no other in-sync replica is running/,
        () => isr.every((id) => !this.#witness.runs(`b${id}`)),
      ],
      [
        /has not begun to lead|has not learned of the leader epoch/,
        () => (role?.epoch ?? -1) < leaderEpoch,
      ],
      [/has not stepped down/, () => this.#witness.runs(node) && role?.leads === true],
      [/is backing off/, () => this.#backsOff(node, name)],
      [
        /waits for the controller to confirm its ISR/,
        () => role?.isr?.toSorted().join() !== isr.toSorted().join(),
      ],
      [
        /waits for (.*) to catch up outside the ISR/,
        (followers) =>
          followers.split(" and ").every((one) => isBehind(one) && !isr.includes(idOf(one))),
      ],
      [
        /waits for (.*) to fetch its records/,
        (followers) => followers.split(" and ").every(isBehind),
      ],
      [
        /waits for (?:b\d(?: and b\d)*|a follower's next fetch)/,
        () => this.#witness.runs(node) && (highWatermarks.get(name) ?? 0) < end,
      ],
    ];
  }

  #ofClient(node: string): Rule[] {
    const { connections, routes } = this.#witness;
    const route = routes.get(`${node} ${this.#name}`);
    const isFormer = (broker: string): boolean => broker === route && broker !== this.#leader;
    const has = (
      former: string,
      broker: string,
      test: (connection: Connection) => boolean,
    ): boolean =>
      [...connections].some(
        (connection) =>
          connection.client === node &&
          connection.server === broker &&
          test(connection) &&
          (former === "" ||
            isFormer(broker) ||
            (broker !== this.#leader && connection.partitions.has(this.#name))),
      );
    const known = this.#witness.trial.recorder.knownBrokers(node, this.#witness.world.now);
    const own = [...connections].filter(({ client }) => client === node);
    const keepsGetting = (error: string): boolean =>
      this.#witness.world.now - (this.#witness.errors.get(`${node} ${error}`) ?? -Infinity) <
      2 * SECOND;
    return [
      [/also needs (\S+)/, (partition) => routes.has(`${node} ${partition}`)],
      [/last requested metadata from (\w+)/, (broker) => routes.get(`${node} metadata`) === broker],
      [
        /knows only (.*)/,
        (brokers) => brokers.split(" and ").map(idOf).join() === known.toSorted().join(),
      ],
      [/keeps getting (.*)/, keepsGetting],
      [
        /gets no (leader|coordinator|producer ID)(?: from b\d)?/,
        (sought) => keepsGetting(ERROR_WITHOUT[sought] ?? ""),
      ],
      [
        /waits for the former coordinator (\w+)/,
        (broker) => broker !== this.#leader && has("", broker, ({ unanswered }) => unanswered > 0),
      ],
      [/waits for (b\d)/, (broker) => has("", broker, ({ unanswered }) => unanswered > 0)],
      [/still uses the former leader (\w+)/, isFormer],
      [
        /has not yet switched from the former leader (\w+) to (\w+)/,
        (former, leader) => isFormer(former) && leader === this.#leader,
      ],
      [
        /tries to connect to (the former leader )?(\w+)/,
        (former, broker) => has(former, broker, ({ isOpen }) => !isOpen),
      ],
      [
        /waits for a response from (the former leader )?(\w+)/,
        (former, broker) => has(former, broker, ({ unanswered }) => unanswered > 0),
      ],
      [/backs off between retries/, () => this.#backsOff(node, this.#name)],
      [
        /backs off between attempts to connect to (\w+)/,
        (broker) => this.#backsOff(node, idOf(broker)),
      ],
      [
        /backs off between attempts to connect/,
        () => [1, 2, 3].some((id) => this.#backsOff(node, id)),
      ],
      [
        /backs off between requests for (?:its |a )?(.*)/,
        (subject) => this.#backsOff(node, subject),
      ],
      [
        /has sent nothing to \S+ since a send there failed/,
        () =>
          this.#witness.runs(node) &&
          own.every(({ server, unanswered }) => server !== route || unanswered === 0),
      ],
    ];
  }

  #backsOff(node: string, subject: string | number): boolean {
    const { backoffs, world } = this.#witness;
    return world.now <= (backoffs.get(`${node} ${subject}`) ?? -Infinity) + ATTEMPT;
  }
}
