/** Tests that each transaction variant is caught by its checks, using the transfers workload. */
import { expect, it } from "vitest";
import { VARIANTS, type VariantId } from "../model/variants/registry.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

interface Story {
  readonly variant: VariantId;
  readonly faults?: string;
  /** The topic's configuration. */
  readonly more?: string;
  /** A workload to use instead of transfers. */
  readonly load?: string;
  /** The configuration of the transfer clients. */
  readonly config?: string;
}

const LEADER_DIES = "{ kill: leader(accounts-0), at: 3s, for: 2s }";

const STORIES: readonly Story[] = [
  { variant: "last-stable-offset-ignored" },
  { variant: "aborted-transactions-not-listed" },
  { variant: "aborted-transactions-not-rebuilt", faults: LEADER_DIES },
  {
    variant: "complete-without-markers",
    faults: "{ drop-messages: leader(accounts-0), type: WriteTxnMarkers.request, at: 2s, for: 2s }",
  },
  {
    variant: "decisions-not-resumed",
    faults:
      "{ delay-messages: brokers, type: WriteTxnMarkers.request, by: 3s, at: 2s, for: 1s }, " +
      "{ kill: leader(__transaction_state-0), at: 3s, for: 5s }",
  },
  {
    variant: "transactional-offsets-forgotten",
    load:
      "producers: [{ rate: 40, topics: [accounts] }]\n" +
      "streams: { count: 2, from: accounts, to: results }",
    faults: "{ kill: s1, at: 3s, for: 2s }",
  },
  {
    variant: "commit-despite-failed-batch",
    faults: "{ kill: leader(accounts-0), at: 2s, for: 8s }",
    more: ", replicationFactor: 1",
    config: ", config: { delivery.timeout.ms: 4000 }",
  },
];

function scenario({ faults = "", more = "", config = "", load }: Story) {
  const lines = [
    "name: transfers\ndescription: s\ntimeouts: fast\nduration: 8s\nconverge: 60s",
    "cluster: { config: { transaction.state.log.num.partitions: 1 } }",
    `topics: [{ name: accounts, partitions: 2${more} }, { name: results }]`,
    load ?? `transfers: { count: 2, rate: 20, aborts: 40${config} }`,
    "consumers: [{ config: { isolation.level: read_committed } }]",
    `faults: [${faults}]`,
  ];
  return resolveScenario(parseScenarioFile(lines.join("\n"), "transfers.yaml"), "1");
}

it.each(STORIES)("$variant", (story) => {
  const { caughtBy } = VARIANTS[story.variant];
  const found = new Set<string>();
  const result = runTrial({
    scenario: scenario(story),
    seed: "1",
    variant: story.variant,
    stopAt: ({ check }) => {
      found.add(check);
      return false;
    },
  });
  expect(result.verdict).toBe("violated");
  expect([...found]).toEqual(expect.arrayContaining([...caughtBy]));
});
