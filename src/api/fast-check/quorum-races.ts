/** Patterns that make the servers of a quorum differ. Their times suit `timeouts: fast`. */
import { around, CUT, SESSION } from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import type { MixedSetup } from "./mixed-setup.ts";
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

/** The leader goes on with one follower, and fails just as the others are back. */
function leaderKeepsOneFollower(dice: Dice): RaceStep[] {
  const at = dice.between(SESSION / 2, (3 * SESSION) / 2);
  const fields = { peers: "zookeeper" };
  return [
    { kinds: CUT, target: "zk-leader, any(zk-followers)", at: 0, duration: at, fields },
    { kinds: ["kill", "pause"], target: "zk-leader", at, duration: around(dice, SESSION) },
  ];
}

/**
 * Half of the followers lag. The leader loses power before it has synced what the others have, and restarts
 * without them. The server with the highest ID is the first leader.
 */
function leaderLosesUnsynced(dice: Dice, servers: number): RaceStep[] {
  const followers = Array.from({ length: servers - 1 }, (_, index) => `zk${index + 1}`);
  const half = Math.floor(servers / 2);
  const at = dice.between(SESSION / 3, SESSION / 2);
  const lagging = followers.slice(0, half).join(", ");
  const ahead = followers.slice(half).join(", ");
  return [
    { kinds: CUT, target: lagging, at: 0, duration: at, fields: { peers: "zookeeper" } },
    { kinds: ["slow-disk"], target: "zk-leader", at: 0, duration: at, by: at },
    { kinds: ["kill"], target: ahead, at, duration: 2 * SESSION },
    { kinds: ["power-off"], target: "zk-leader", at, duration: SESSION / 10 },
  ];
}

/** `clients` are the nodes that have sessions with ZooKeeper. */
export function quorumRace(
  dice: Dice,
  { isKRaft, servers }: Pick<MixedSetup, "isKRaft" | "servers">,
  clients: string,
): RaceStep[] {
  const newLeader = isKRaft
    ? "any reports QuorumRoleChanged with role=leader"
    : "zk-leader changes";
  const races = [() => leadersTakeTurns(dice, newLeader)];
  if (servers >= 3) races.push(() => leaderKeepsOneFollower(dice));
  if (isKRaft) return dice.pick(races)();
  if (servers >= 3) races.push(() => leaderLosesUnsynced(dice, servers));
  return dice.pick([
    ...races,
    () => electionsAreInterrupted(dice),
    () => sessionsMove(dice, clients),
    () => sessionsExpire(dice, clients),
  ])();
}
