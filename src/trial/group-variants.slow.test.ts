/**
 * Tests that each consumer group variant is caught by its check, in a small cluster with targeted
 * faults.
 */
import { expect, it } from "vitest";
import { VARIANTS, type VariantId } from "../model/variants/registry.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

interface Story {
  readonly variant: VariantId;
  readonly consumers: string;
  readonly faults?: string;
  readonly more?: string;
}

const MEMBERS = "{ count: 3, group: billing, commit: after }";
const BUSY = "{ count: 3, group: billing, commit: after, processing: 10ms }";
const COOPERATIVE = BUSY.replace("}", ", assignor: cooperative-sticky }");
const NEW_BUSY = BUSY.replace("}", ", protocol: consumer }");
const MEMBER_DIES = "{ kill: c1, at: 6s, for: 6s }";

const STORIES: readonly Story[] = [
  { variant: "offset-commit-before-replication", consumers: MEMBERS },
  {
    variant: "offsets-loaded-to-high-watermark",
    consumers: MEMBERS,
    faults:
      "{ latency: brokers, peers: brokers, by: 50ms, at: 2s, for: 20s }," +
      '{ kill: "coordinator(billing), c1, c2, c3", at: 8s, for: 3s },' +
      '{ kill: "coordinator(billing), c1, c2, c3", at: 15s, for: 3s }',
  },
  {
    variant: "offsets-of-active-groups-expire",
    consumers: MEMBERS,
    more: "producers: [{ sends: [{ at: 1s, to: orders-0 }] }]\nduration: 100s",
  },
  {
    variant: "offset-commit-unfenced",
    consumers: MEMBERS,
    faults: "{ pause: c1, at: 8s, for: 8s }",
  },
  {
    variant: "coordinator-not-unloaded",
    consumers: MEMBERS,
    faults: "{ kill: coordinator(billing), at: 5s, for: 3s }",
  },
  { variant: "expired-members-stay", consumers: MEMBERS, faults: MEMBER_DIES },
  { variant: "eager-member-keeps-partitions", consumers: BUSY, faults: MEMBER_DIES },
  { variant: "cooperative-hands-over-at-once", consumers: COOPERATIVE, faults: MEMBER_DIES },
  { variant: "ranges-overlap", consumers: MEMBERS },
  {
    variant: "auto-commit-ahead",
    consumers: "{ count: 2, group: billing, processing: 20ms, config: { max.poll.records: 5 } }",
  },
  { variant: "committed-offset-ignored", consumers: MEMBERS, faults: MEMBER_DIES },
  {
    variant: "added-partitions-unnoticed",
    consumers: MEMBERS.replace("}", ", config: { metadata.max.age.ms: 5000 } }"),
    more: "admin: [{ add-partitions: orders, count: 7, at: 5s }]",
  },
  { variant: "revocation-not-awaited", consumers: NEW_BUSY, faults: MEMBER_DIES },
  { variant: "revocation-acknowledged-early", consumers: NEW_BUSY, faults: MEMBER_DIES },
  { variant: "released-partitions-not-assigned", consumers: NEW_BUSY },
  {
    variant: "stale-member-epoch-commits",
    consumers: NEW_BUSY.replace("}", ", config: { request.timeout.ms: 500 } }"),
    faults:
      "{ delay-messages: 'b1, b2, b3', type: OffsetCommit.request, at: 3s, for: 20s, rate: 10%, by: 5s }, " +
      "{ stop: c1, at: 5s, for: 3s }, { stop: c2, at: 12s, for: 3s }",
  },
  {
    variant: "offsets-lost-on-upgrade",
    consumers: NEW_BUSY.replace("count: 3", "count: 2").replace("consumer", "mixed"),
    faults: "{ stop: c2, at: 8s, for: 4s }",
    more: `producers: [{ sends: [${[0, 1, 2, 3, 4].map((n) => `{ at: 1s, to: orders-${n} }`)}] }]`,
  },
];

function scenario({ consumers, faults = "", more = "" }: Story) {
  const config =
    "offsets.topic.num.partitions: 1, offsets.retention.minutes: 1, " +
    "offsets.retention.check.interval.ms: 5000, leader.imbalance.check.interval.seconds: 5";
  const lines = [
    "name: groups\ndescription: s\ntimeouts: fast\nconverge: 60s",
    `cluster: { config: { ${config} } }`,
    "topics: [{ name: orders, partitions: 5 }]",
    `consumers: [${consumers}]`,
    `faults: [${faults}]`,
    more.includes("producers") ? "" : "producers: [{ rate: 150 }]",
    more.includes("duration") ? "" : "duration: 30s",
    more,
  ];
  return resolveScenario(parseScenarioFile(lines.join("\n"), "groups.yaml"), "1");
}

it.each(STORIES)("$variant", (story) => {
  const { caughtBy } = VARIANTS[story.variant];
  const found: string[] = [];
  runTrial({
    scenario: scenario(story),
    seed: "1",
    variant: story.variant,
    stopAt: ({ check }, clause) => {
      if (clause === null) found.push(check);
      // A step check fires before the damage, so continue until every named check has fired.
      return caughtBy.every((name) => found.includes(name));
    },
  });
  expect(new Set(found)).toEqual(new Set(caughtBy));
});
