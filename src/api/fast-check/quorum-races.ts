/** Patterns that make the servers of a quorum differ. Their times suit `timeouts: fast`. */
import { around, CUT, SESSION } from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import type { RaceStep } from "./race-steps.ts";

/** Each leader in turn is cut off with entries that the next one lacks. */
function leadersTakeTurns(dice: Dice, when: string): RaceStep[] {
  const cut = { kinds: CUT, target: "zk-leader", at: 0, fields: { peers: "zookeeper" } };
  const after = dice.pick([0, dice.between(0, SESSION / 50), dice.between(0, SESSION / 3)]);
  const fields = { ...cut.fields, repeat: dice.between(2, 4) };
  return [
    { ...cut, duration: around(dice, SESSION) },
    { ...cut, duration: around(dice, SESSION), when, after, fields },
  ];
}

/** Each election in turn is interrupted, after some servers have stored its epoch. */
function electionsAreInterrupted(dice: Dice): RaceStep[] {
  const type = dice.pick(["followerInfo", "leaderInfo", "ackEpoch", "newLeader", "notification"]);
  const by = dice.between(SESSION / 20, SESSION / 2);
  const failure = () => ({
    kinds: ["kill", "pause", ...CUT] as const,
    target: dice.pick(["any(zookeeper)", "half(zookeeper)"]),
    at: 0,
    duration: dice.between(SESSION / 10, SESSION),
    when: "any reports ZkStateChanged with state=LEADING",
    after: dice.between(0, 2 * by),
    fields: { repeat: dice.between(2, 4) },
  });
  return [
    { kinds: ["kill", ...CUT], target: "zk-leader", at: 0, duration: around(dice, SESSION / 2) },
    {
      kinds: ["delay-messages"],
      target: "zookeeper",
      at: 0,
      duration: 4 * SESSION,
      by,
      fields: { type },
    },
    failure(),
  ];
}

/** Some servers lag behind, while the clients keep losing their connections. */
function sessionsMove(dice: Dice, clients: string): RaceStep[] {
  const [target, type] = dice.pick([
    ["any(zk-followers)", "commit"],
    ["zk-leader", "request"],
  ] as const);
  const duration = 3 * SESSION;
  const by = dice.between(SESSION / 5, SESSION / 2);
  const resets = Array.from({ length: 6 }, () => ({
    kinds: ["reset"] as const,
    target: clients,
    at: dice.between(0, duration),
    duration: 0,
    fields: { peers: "zookeeper" },
  }));
  return [{ kinds: ["delay-messages"], target, at: 0, duration, by, fields: { type } }, ...resets];
}

/** Clients return just as their sessions expire, while every commit is slow. */
function sessionsExpire(dice: Dice, clients: string): RaceStep[] {
  const by = dice.between(SESSION / 8, SESSION / 3);
  const clogs = [1, 2, 3].map((turn) => ({
    kinds: ["clog"] as const,
    target: `any(${clients})`,
    at: (turn * SESSION) / 2,
    duration: SESSION + dice.between(0, 2 * by),
    fields: { peers: "zookeeper" },
  }));
  return [
    { kinds: ["slow-disk"], target: "zookeeper", at: 0, duration: 4 * SESSION, by },
    ...clogs,
  ];
}

/** `clients` are the nodes that have sessions with ZooKeeper. */
export function quorumRace(dice: Dice, isKRaft: boolean, clients: string): RaceStep[] {
  if (isKRaft) return leadersTakeTurns(dice, "any reports QuorumRoleChanged with role=leader");
  return dice.pick([
    () => leadersTakeTurns(dice, "zk-leader changes"),
    () => electionsAreInterrupted(dice),
    () => sessionsMove(dice, clients),
    () => sessionsExpire(dice, clients),
  ])();
}
