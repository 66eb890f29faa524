/** The incidents that every operator meets. The audit reports on them in this order. */
import type { Fields } from "../../fields.ts";
import { asIncident, type Incident, type Plan, type Site } from "../incident.ts";
import { FOLLOWERS, LAG, LEADER, past, SESSION, stepOf } from "../pattern.ts";
import { LOST_COPIES, LOST_METADATA, type Situation } from "../situation.ts";

/** All times are in seconds. This is Kubernetes' default `terminationGracePeriodSeconds`. */
const GRACE = 30;
const BETWEEN_RESTARTS = 15;
const MEMBER_AWAY = 10;
/** Longer than a short session timeout, and shorter than the default. */
const PAUSE = 20;
const RESCHEDULED = 10;
/** How long a JVM keeps an address by default (`networkaddress.cache.ttl`). */
const DNS_CACHE = 30;

const membersOf = ({ shape }: Site): readonly string[] => shape.groups[0]?.members ?? [];

function single(description: string, fault: Fields, length: number): Plan {
  return {
    description: `${description} for ${length} seconds.`,
    faults: [{ ...fault, at: 0, for: length }],
    end: length,
    repairAfter: length,
  };
}

export const INCIDENTS: readonly Situation[] = [
  {
    name: "a broker crashes",
    focuses: ["cluster"],
    needs: [],
    ...asIncident({
      name: "broker-crash",
      aim: "leaders and coordinator",
      plan: ({ victim, away }) =>
        single("A broker's process is killed, and stays down", { kill: victim }, away),
    }),
  },
  {
    name: "a leader loses power",
    focuses: ["cluster"],
    needs: [],
    owed: { waivers: LOST_COPIES },
    ...asIncident({
      name: "power-loss",
      aim: "leaders",
      scope: "any machine",
      plan: ({ machine, away }) =>
        single(
          "A broker's machine loses power, with what it had not synced to disk, and stays off",
          { "power-off": machine, unsynced: "lost" },
          away,
        ),
    }),
  },
  {
    name: "a broker loses its disk",
    focuses: ["cluster"],
    needs: [],
    owed: { waivers: [...LOST_COPIES, ...LOST_METADATA] },
    ...asIncident({
      name: "lost-disk",
      aim: "leaders and coordinator",
      scope: "any machine",
      plan: ({ machine, away }) =>
        single(
          "A broker's machine is replaced by one with an empty disk, and is away",
          { "wipe-disk": machine },
          away,
        ),
    }),
  },
  {
    name: "a zone loses power",
    focuses: ["cluster"],
    needs: ["zones"],
    owed: { waivers: LOST_COPIES },
    ...asIncident({
      name: "lost-zone",
      aim: "zones",
      plan: ({ zone, away }) =>
        single(
          `The servers in zone ${zone} lose power`,
          { "power-off": `except(zone(${zone}), clients)` },
          away,
        ),
    }),
  },
  {
    name: "a leader keeps only its clients",
    focuses: ["cluster"],
    needs: ["two servers"],
    ...asIncident({
      name: "network-partition",
      aim: "leaders",
      scope: "leader's machine",
      plan: ({ victim, machine, away }) =>
        single(
          "A leader is cut off from the other servers, but not from its clients,",
          {
            partition: machine,
            peers: machine === victim ? "servers" : `except(servers, ${machine})`,
          },
          away,
        ),
    }),
  },
  {
    name: "the quorum loses its majority",
    focuses: ["cluster"],
    needs: [],
    ...asIncident({ name: "lost-quorum", aim: "topics", scope: "quorum", plan: lostQuorum }),
  },
  {
    name: "followers drop out, and then the leader fails",
    focuses: ["cluster", "replication"],
    needs: ["followers"],
    owed: { waivers: LOST_COPIES },
    ...asIncident({
      name: "double-failure",
      aim: "leaders",
      scope: "leader's machine",
      plan: (site) =>
        doubleFailure(site, site.isrShrinks + site.extra, Math.ceil(site.away / 3) + site.extra),
    }),
    pattern: {
      weight: 1,
      steps(dice) {
        const site = { victim: LEADER, followers: FOLLOWERS, pick: dice.pick };
        return doubleFailure(site, past(dice, LAG), past(dice, 2 * SESSION)).faults.map(stepOf);
      },
    },
  },
  {
    name: "the brokers restart in turn",
    focuses: ["cluster"],
    needs: [],
    ...asIncident({ name: "rolling-restart", aim: "topics", plan: rollingRestart }),
  },
  {
    name: "the members restart in turn",
    focuses: ["cluster"],
    needs: ["group"],
    ...asIncident({ name: "consumer-deployment", aim: "groups", plan: consumerDeployment }),
  },
  {
    name: "a member crashes",
    focuses: ["cluster"],
    needs: ["group"],
    ...asIncident({
      name: "consumer-crash",
      aim: "groups",
      plan: (site) =>
        single(
          "A member of the group is killed, and stays down",
          { kill: site.pick(membersOf(site)) },
          site.away,
        ),
    }),
  },
  {
    name: "a member freezes",
    focuses: ["cluster"],
    needs: ["group"],
    ...asIncident({
      name: "consumer-pause",
      aim: "groups",
      plan: (site) => ({
        description: `A member of the group freezes for ${PAUSE} seconds, as in a long garbage collection.`,
        faults: [{ pause: site.pick(membersOf(site)), at: 0, for: PAUSE + site.extra }],
        end: PAUSE + site.extra,
        shortFault: PAUSE,
      }),
    }),
  },
];

/** Only the audit plays these, after the others. They need nothing of a cluster. */
export const PLATFORM_INCIDENTS: readonly Incident[] = [
  {
    name: "hung-volume",
    aim: "leaders",
    plan: ({ victim, away }) =>
      single(
        "A leader's process runs on, while reads and writes on its volume block",
        { "disk-hang": victim },
        away,
      ),
  },
  { name: "slow-recovery", aim: "leaders", plan: slowRecovery },
  {
    name: "new-address",
    aim: "leaders",
    plan: ({ victim, extra }) => ({
      description: `A broker gets SIGTERM, and is back at another address after ${RESCHEDULED} seconds. Its peers use the old address, which is silent, for another ${DNS_CACHE} seconds.`,
      faults: [
        {
          "new-address": victim,
          down: `${RESCHEDULED}s`,
          at: 0,
          for: RESCHEDULED + DNS_CACHE + extra,
        },
      ],
      end: RESCHEDULED + DNS_CACHE + extra,
      shortFault: RESCHEDULED + DNS_CACHE,
    }),
  },
];

/** A rollout that takes a running process for a ready broker goes on to the next one. */
function slowRecovery({ victim, followers, away, extra }: Site): Plan {
  const [next = ""] = followers.split(", ");
  const crash = (loads: number): Plan =>
    single(
      "A broker is killed, restarts at once and recovers its logs",
      { "slow-recovery": victim, by: `${loads}s` },
      loads,
    );
  if (next === "") return crash(away);
  const [at, down] = [Math.ceil(away / 2), GRACE + extra];
  const { description, faults, end } = crash(at + down);
  return {
    description: `${description} A restart does not wait for it, and stops another replica for the last ${down} seconds.`,
    faults: [...faults, { stop: next, at, for: down }],
    end,
    shortFault: GRACE,
  };
}

function lostQuorum({ shape: { isKRaft, isCombined, servers, brokerIds }, away }: Site): Plan {
  const [noun, all] = isKRaft ? ["controllers", "controllers"] : ["ZooKeeper servers", "zookeeper"];
  if (!isCombined)
    return single(`A majority of the ${noun} is down`, { kill: `majority(${all})` }, away);
  // The controllers that hold replicas come first.
  const majority = brokerIds.slice(0, Math.floor(servers / 2) + 1).map((id) => `b${id}`);
  return single(
    `A majority of the ${noun}, which are brokers too, is down`,
    { kill: majority.join(", ") },
    away,
  );
}

/** The followers are back just after the leader has failed. The faults' times are in the caller's unit. */
export function doubleFailure(
  {
    victim,
    machine = victim,
    followers,
    pick,
  }: Pick<Site, "victim" | "followers" | "pick"> & Partial<Site>,
  behind: number,
  off: number,
): Plan {
  const dropOut = pick<Fields>([
    { "drop-messages": victim, peers: "brokers", type: "Fetch.request" },
    { partition: victim, peers: "brokers" },
    { stop: followers },
  ]);
  return {
    description: `A leader's followers cannot replicate for ${behind} seconds. Then it loses power for ${off} seconds.`,
    faults: [
      { ...dropOut, at: 0, for: behind + 1 },
      { [pick(["power-off", "kill"])]: machine, at: behind, for: off },
    ],
    end: behind + off,
    shortFault: off,
  };
}

/** A StatefulSet replaces its pods from the highest ordinal down. */
function rollingRestart({ shape: { brokerIds }, deployment, extra }: Site): Plan {
  const { graceSeconds = GRACE, isEphemeral = false } = deployment;
  const grace = Math.min(graceSeconds, GRACE);
  const down = GRACE + extra;
  const faults = brokerIds.toReversed().flatMap((id, i) => {
    const [node, at] = [`b${id}`, i * (down + BETWEEN_RESTARTS)];
    // A stop that is still in progress when it ends is cut short with SIGKILL.
    return [
      { stop: node, at, for: down },
      ...(grace < GRACE ? [{ kill: node, at: at + grace, for: down - grace }] : []),
    ];
  });
  const disk = isEphemeral ? " with an empty disk" : "";
  return {
    description: `Each broker in turn gets SIGTERM, and SIGKILL if it still runs after ${grace} seconds. It is back${disk} ${down} seconds after SIGTERM, and the next follows ${BETWEEN_RESTARTS} seconds later.`,
    faults,
    end: brokerIds.length * (down + BETWEEN_RESTARTS) - BETWEEN_RESTARTS,
    shortFault: GRACE,
  };
}

function consumerDeployment(site: Site): Plan {
  const [members, away] = [membersOf(site), MEMBER_AWAY + site.extra];
  const step = away + BETWEEN_RESTARTS;
  return {
    description: `Each member of the group shuts down gracefully, and is back after ${MEMBER_AWAY} seconds.`,
    faults: members.map((stop, i) => ({ stop, at: i * step, for: away })),
    end: members.length * step,
    shortFault: MEMBER_AWAY,
  };
}
