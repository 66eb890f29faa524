/**
 * Differential subject for the KRaft quorum: elections and replication under restarts, isolation,
 * and delayed or lost messages. Snapshots and voter changes are not covered.
 */
import { brokerConfig } from "../../../../src/model/kafka/config.ts";
import type { Draws, Subject } from "../subject.ts";
import { QuorumModel, type QuorumStep } from "./model.ts";

const WAITS_MS = [10, 30, 30, 110, 110, 270, 510, 1_100] as const;
/** The isolated node, if any, changes after this many steps. */
const PHASE_STEPS = 70;

function draw({ random, setup }: Draws) {
  const [kind, dice] = [random.below(200), random.below(100_000)];
  const wait: QuorumStep = { kind: "wait", ms: random.pick(WAITS_MS) };
  const voters = Number(setup["voters"]);
  const on = (model: QuorumModel): QuorumStep => {
    if (kind < 18) return wait;
    if (kind < 21) return { kind: "restart", node: dice % (voters + 1) };
    const { leaders } = model;
    const node = leaders[dice % leaders.length];
    if (kind < 35 && node !== undefined) return { kind: kind < 22 ? "resign" : "append", node };
    const cutOff = String(Math.floor(model.steps / PHASE_STEPS) % (voters + 2));
    const links = model.network.busyLinks.filter(
      (link) => !(setup["partitions"] && link.includes(cutOff)),
    );
    const link = links[dice % links.length];
    return link === undefined ? wait : { kind: kind < 192 ? "deliver" : "fail", link };
  };
  return { on };
}

export const QUORUM: Subject<QuorumStep, QuorumModel> = {
  name: "quorum",
  classes: "KafkaRaftClient, QuorumState, LeaderState",
  main: "org.apache.kafka.raft.Quorum",
  releases: { "4.4.0": "4.x", "3.9.2": "3.9" },
  runSteps: 800,
  setup: (random) => ({
    voters: random.pick([1, 2, 3, 3, 3, 3, 3, 4, 5]),
    partitions: random.chance(2, 3),
  }),
  open: ({ voters }, config, variant) =>
    new QuorumModel(Number(voters), brokerConfig({ ...config, "kraft.version": 0 }), variant),
  draw,
};
