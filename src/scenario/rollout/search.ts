/** Expands `rollout.search` into faults, so that a campaign has each general kind of fault during each step. */
import { actsLike } from "../../faults/alike.ts";
import { type FaultKind, GENERAL_FAULT_KINDS, KINDS } from "../../faults/plan.ts";
import { formsOf, written } from "../../faults/single-faults.ts";
import { brokerConfig } from "../../model/kafka/config.ts";
import type { RandomStream, RandomStreams } from "../../sim/index.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { Drawn } from "../random/draw.ts";
import { type ParsedScenario, scenarioSchema } from "../schema/scenario-schema.ts";
import type { RolloutStep } from "./schema.ts";
import { serversIn } from "./steps.ts";

/** A rollout costs the same with one fault as with a few. */
const FAULTS_PER_TRIAL = 3;
/** Neighbors in the list of kinds are alike, so the search takes every seventh. */
const STRIDE = 7;
/** A step lasts at least 100 ms, and a roll waits for a second after each restart. */
const [STEP_MS, RESTART_MS] = [90, 1_000];
/** About the time that it takes to copy a small cluster's metadata. */
const COPY_MS = 30;
/** Kafka also has timeouts of five seconds that no setting changes. */
const FIXED_LENGTH_MS = 7_000;

/** These faults destroy no data, so they may hit all servers of a control plane at once. */
const FOR_GROUPS: readonly FaultKind[] = [
  ...(["kill", "stop", "rolling-restart", "pause", "partition", "clog", "swizzle"] as const),
  ...(["latency", "loss", "reset", "half-open", "slow-disk", "disk-stall"] as const),
];

const KINDS_IN_ORDER = GENERAL_FAULT_KINDS.toSorted(
  (a, b) => (GENERAL_FAULT_KINDS.indexOf(a) % STRIDE) - (GENERAL_FAULT_KINDS.indexOf(b) % STRIDE),
);

function gcd(a: number, b: number): number {
  return b === 0 ? a : gcd(b, a % b);
}

/** Walks the table of steps and kinds along its diagonals, which visits each cell once per round. */
export function cellAt(place: number, steps: number): { step: number; kind: FaultKind } {
  const { length } = KINDS_IN_ORDER;
  const diagonal = Math.floor(place / ((steps * length) / gcd(steps, length)));
  return { step: (place + diagonal) % steps, kind: KINDS_IN_ORDER[place % length] as FaultKind };
}

/** Replaces `rollout.search` with explicit faults, so that a failure file can be replayed and shrunk. */
export function withRolloutFaults<S extends ParsedScenario>(
  scenario: S,
  streams: RandomStreams,
  drawn: Drawn[],
): S {
  if (scenario.rollout?.search !== true) return scenario;
  const { search: _, ...rollout } = scenario.rollout;
  const { steps } = rollout;
  const random = streams.stream("configure/rollout");
  const isNumber = /^[1-9]\d{0,14}$/.test(streams.seed);
  const trial = isNumber ? Number(streams.seed) - 1 : random.below(1_000_000);
  const count = Math.min(FAULTS_PER_TRIAL, steps.length);
  const generated = Array.from({ length: count }, (_, i) => {
    const { step, kind } = cellAt(trial * count + i, steps.length);
    return faultDuring(steps, step, kind, scenario, random);
  });
  drawn.push({ path: "faults", value: generated });
  const faults = scenarioSchema.shape.faults.parse(generated, { jitless: true });
  return {
    ...scenario,
    rollout: { workarounds: true, ...rollout },
    faults: [...scenario.faults, ...faults],
  };
}

/** When a fault begins, and what it may hit. */
interface Aim {
  readonly trigger: { readonly when: string; readonly after?: string };
  readonly singles: readonly string[];
  readonly groups: readonly string[];
}

/** A fault that is timed by a commit hits one of its parties. `planes` are the control planes that run. */
function aimAt(
  steps: readonly RolloutStep[],
  index: number,
  planes: readonly string[],
  scenario: ParsedScenario,
  random: RandomStream,
): Aim {
  const { roll, start, wait, name = `${index + 1}` } = steps[index] as RolloutStep;
  const within = (ms: number): string => `${random.between(1, ms)}ms`;
  const after = within(STEP_MS);
  // New controllers do nothing until they have elected a leader.
  if (start === "controllers") {
    return {
      trigger: { when: `quorum commits during step ${name}`, after },
      singles: ["controller-leader", "any(controllers)"],
      groups: [start],
    };
  }
  const copy = steps.findIndex(({ until }) => until === "dual-write");
  // At other times, the write may be the one that leaves the cluster without a controller.
  const isDualWrite = index > copy && planes.length === 2;
  // A broker's restart always causes writes to ZooKeeper, and so does an idle cluster in dual write.
  const hasWrites = roll?.startsWith("b") || (wait !== undefined && planes.length === 2);
  if (planes.includes("zookeeper") && hasWrites && random.below(3) < (roll === undefined ? 2 : 1)) {
    return {
      trigger: { when: `znode * changes during step ${name}` },
      singles: [isDualWrite ? "controller" : "any(brokers)", "zk-leader"],
      groups: ["zookeeper"],
    };
  }
  const singles = [
    "any(brokers)",
    "any(brokers)",
    "controller",
    ...planes.map((group) => `any(${group})`),
  ];
  // The quorum's leader claims /controller just before it copies the metadata.
  if (index === copy && steps[index - 1]?.mode === "migration") {
    return {
      trigger: { when: `znode /controller changes during step ${name}`, after: within(COPY_MS) },
      singles: ["controller-leader", "zk-leader", "any(brokers)"],
      groups: planes,
    };
  }
  if (roll === undefined)
    return { trigger: { when: `step ${name} starts`, after }, singles, groups: planes };
  const servers = serversIn(roll, scenario);
  const server = random.pick(servers);
  const endsStep = server === servers.at(-1) && steps[index + 1]?.until !== undefined;
  const when = `${server} shuts down during step ${name}`;
  return {
    trigger: { when, after: endsStep ? after : within(RESTART_MS) },
    singles,
    groups: planes,
  };
}

function faultDuring(
  steps: readonly RolloutStep[],
  index: number,
  kind: FaultKind,
  scenario: ParsedScenario,
  random: RandomStream,
): object {
  const { cluster, timeouts } = scenario;
  const taken = steps.slice(0, index + 1);
  const first = cluster.zookeeper > 0 ? "zookeeper" : "controllers";
  const planes = ["zookeeper", "controllers"].filter((group) => {
    const last = taken.findLast(({ start, retire }) => (start ?? retire) === group);
    return last === undefined ? group === first : "start" in last;
  });
  const { trigger, singles, groups } = aimAt(steps, index, planes, scenario, random);
  const { effects, fields } = KINDS[kind];
  const isOfBrokers =
    effects.link?.blocks === "quorum" || fields.some(({ name }) => name === "type");
  const targets = actsLike(kind, ...FOR_GROUPS) ? [...singles, ...groups, ...groups] : singles;
  const target = isOfBrokers ? "any(brokers)" : random.pick(targets);
  const config = brokerConfig({ ...TIMEOUTS[timeouts].broker, ...cluster.config });
  const session =
    config[`${planes.includes("zookeeper") ? "zookeeper" : "broker"}.session.timeout.ms`];
  const lengths = [0.1 * session, 0.5 * session, 1.2 * session, FIXED_LENGTH_MS];
  // No broker has a session with new controllers yet.
  const length =
    steps[index]?.start === "controllers" ? FIXED_LENGTH_MS : Math.ceil(random.pick(lengths));
  const form = random.pick(formsOf(kind));
  return { ...written(form, target, 0, length), ...trigger };
}
