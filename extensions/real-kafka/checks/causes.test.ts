/** ChangesHaveCauses and the controllers' duties, with Kafka's default timeouts. */
import { expect, it } from "vitest";
import { brokerConfig } from "../../../src/model/kafka/config.ts";
import { VoterView } from "../../../src/observe/state/quorum-view.ts";
import { WIRE_APIS } from "../../../src/protocol/apis.ts";
import { writeRequest, writeResponse } from "../../../src/protocol/frame.ts";
import { readReport } from "../decode/probe-reports.ts";
import { ControllerRules } from "./controller-rules.ts";
import { ElectionCauses } from "./election-causes.ts";
import { LoaderRules } from "./loader-rules.ts";
import { PartitionCauses } from "./partition-causes.ts";
import { sharedRules } from "./testing/shared-rules.ts";

/** The first of three voters. `after` ends a turn with a report, and returns the number of problems. */
function controller(Rules) {
  const voters = new Map(
    [1, 2, 3].map((id) => [id, Object.assign(new VoterView(id), { node: id })]),
  );
  const quorum = { voters, voterIds: [], voter: (id) => voters.get(id) };
  const [clock, problems] = [{ now: 0 }, []];
  const caused = (problem) => problem && problems.push(problem);
  const { stream, observe, take } = sharedRules();
  observe({ kind: "ControllerWorked", workingTime: 0 });
  let workingTime = 0;
  /** Lets the process work, and returns the checks that have failed. */
  const work = (ms: number): string => {
    for (let i = 0; i < ms; i += 100) {
      stream.at = clock.now += 100_000;
      workingTime += 100_000;
      observe({ kind: "ControllerWorked", workingTime });
    }
    return take("check");
  };
  const rules = new Rules({
    observe,
    id: 1,
    config: brokerConfig(),
    shadow: { view: { planes: {}, quorum } },
    clock,
    caused,
  });
  const after = (ms, line) => {
    stream.at = clock.now += ms * 1_000;
    rules.reported(readReport(line));
    rules.turnEnded?.();
    return problems.length;
  };
  return { rules, after, work, log: quorum.voter(1).log };
}
const LEADS = "voter LeaderState 5 -1 -1 9 0 5";

it.each([
  ["a voter's fetch", 2, 1_000, 1],
  ["a voter's old fetch", 2, 3_000, 0],
  ["an observer's fetch", 7, 1_000, 0],
])("a leader resigns after %s", (_, replicaId, ms, expected) => {
  const { rules, after } = controller(ElectionCauses);
  after(0, LEADS);
  const body = {
    topics: [{ partitions: [{ currentLeaderEpoch: 5 }] }],
    replicaState: { replicaId },
  };
  const header = { version: 17, correlationId: 1, clientId: "raft" };
  const request = {
    type: "FetchMetadata.request",
    bytes: writeRequest(WIRE_APIS.Fetch, header, body),
  };
  const bytes = writeResponse(WIRE_APIS.Fetch, 17, 1, { responses: [{ partitions: [{}] }] });
  rules.served(request);
  rules.served({ type: "FetchMetadata.response", bytes }, request);
  expect(after(ms, "voter ResignedState 5 -1 -1 -1 0 5")).toBe(expected);
});

it.each([
  [1_000, 1],
  [2_000, 0],
])("a voter stands %i ms after its leader's response", (ms, expected) => {
  const { rules, after } = controller(ElectionCauses);
  after(0, "voter FollowerState 5 2 -1 8 0 -1");
  rules.heard({ type: "FetchMetadata.response" }, { node: 2 });
  after(0, "voter FollowerState 5 2 -1 9 0 -1");
  expect(after(ms, "voter ProspectiveState 5 -1 -1 9 0 -1")).toBe(expected);
});

it.each([
  // The heartbeat has unfenced it again, and both records are appended in one turn.
  [0, 0],
  [5_000, 1],
  [9_000, 0],
])("a broker is fenced %i ms after its heartbeat", (ms, expected) => {
  const { rules, after, log } = controller(ControllerRules);
  after(0, LEADS);
  const request = { type: "BrokerHeartbeat.request", bytes: new Uint8Array(40) };
  rules.served(request);
  rules.served({ ...request, type: "BrokerHeartbeat.response" }, request);
  if (ms > 0) after(0, LEADS);
  log.push({ records: [{ type: "BrokerRegistrationChange", brokerId: 0, fenced: true }] });
  expect(after(ms, LEADS)).toBe(expected);
});

it("a voter must leave its leader two seconds after the last response, even after a pause", () => {
  const { rules, after, work } = controller(ElectionCauses);
  const follows = "voter FollowerState 5 2 -1 8 0 -1";
  after(0, follows);
  expect(work(2_200)).toBe("");
  rules.heard({ type: "FetchMetadata.response" }, { node: 2 });
  after(0, follows);
  after(60_000, follows);
  expect([work(300), work(200)]).toEqual(["", "VotersLeaveSilentLeader"]);
});

it.each([
  ["nothing", "SilentBrokersFenced"],
  ["a heartbeat", ""],
  ["its fencing", ""],
  ["a failed task", ""],
  ["a resignation", ""],
])("a broker's session of nine seconds is followed by %s", (event, expected) => {
  const { rules, after, work, log } = controller(ControllerRules);
  const fence = (fenced: boolean) =>
    log.push({ records: [{ type: "BrokerRegistrationChange", brokerId: 0, fenced }] });
  fence(false);
  after(0, LEADS);
  const request = { type: "BrokerHeartbeat.request", bytes: new Uint8Array(40) };
  rules.served(request);
  rules.served({ ...request, type: "BrokerHeartbeat.response" }, request);
  after(0, LEADS);
  after(60_000, LEADS);
  expect(work(10_400)).toBe("");
  if (event === "a heartbeat") rules.served(request);
  if (event === "its fencing") fence(true);
  if (event === "a failed task") rules.logged("ERROR PeriodicTask");
  after(0, event === "a resignation" ? "voter ResignedState 5 -1 -1 -1 0 5" : LEADS);
  expect(work(300)).toBe(expected);
});

it("a node loads one snapshot when its log start has passed it", () => {
  const { after } = controller(LoaderRules);
  const lines = ["10 10 1 0", "10 50 1 40", "40 50 2 40", "40 50 3 40"];
  expect(lines.map((line) => after(0, `loader ${line}`))).toEqual([0, 0, 0, 1]);
});

it.each([
  [{ leader: 1 }, [], /^$/],
  [{ leader: 3 }, [], /chose leader 3/],
  [{ isr: [1, 2] }, [], /^$/],
  [{ isr: [2, 3] }, [], /removed the active broker 1/],
  [{ isr: [2, 3] }, [1], /^$/],
  [{ isr: [1, 3], leader: 3 }, [2], /over broker 1/],
])(
  "leader 2 proposes to remove broker 3, and %j follows while %j are fenced",
  (change, fenced, expected) => {
    const causes = new PartitionCauses();
    const fence = (ids, fenced) =>
      ids.map((brokerId) => ({ type: "BrokerRegistrationChange", brokerId, fenced }));
    const [all, place] = [[1, 2, 3], { topicId: "x", partitionId: 0 }];
    const partition = {
      type: "Partition",
      ...place,
      replicas: all,
      isr: all,
      leader: 2,
      partitionEpoch: 0,
    };
    causes.committed([...fence(all, false), { type: "Topic", topicId: "x", name: "a" }, partition]);
    causes.proposed("a-0", 0, [1, 2]);
    const records = [{ type: "PartitionChange", ...place, ...change }, ...fence(fenced, true)];
    expect(causes.committed(records).join()).toMatch(expected);
  },
);

it.each([
  [9, 1_000],
  [10, 6_000],
])("with a topic deleted at offset %i, loading offset 10 may take %i ms", (offset, withinMs) => {
  const rules = new LoaderRules({
    config: brokerConfig(),
    caused: () => {},
    shadow: { view: { quorum: { committed: [] } } },
    lastDeletion: () => offset,
  });
  rules.reported(readReport("loader 10 50 1 0"));
  expect([...rules.chores()]).toMatchObject([{ withinMs }]);
});

const marker = (transaction) => ({ type: "NoOp", transaction });

it.each([
  ["open", [], 50, 0],
  ["ended", [{ baseOffset: 40, records: [marker("end")] }], 50, 1],
  ["aborted", [{ baseOffset: 40, records: [marker("abort")] }], 50, 1],
  ["ended beyond the node's high watermark", [{ baseOffset: 40, records: [marker("end")] }], 40, 0],
])("a loader waits at a transaction that is %s", (_, rest, highWatermark, chores) => {
  const committed = [{ baseOffset: 10, records: [marker("begin")] }, ...rest];
  const shadow = { view: { quorum: { committed } } };
  const rules = new LoaderRules({ config: brokerConfig(), shadow, lastDeletion: () => -1 });
  rules.reported(readReport(`loader 10 ${highWatermark} 1 0`));
  expect([...rules.chores()]).toHaveLength(chores);
});

it.each([
  ["end", /over broker 2/],
  ["abort", /^$/],
])("an election passes over a broker that was unfenced before an %s", (last, expected) => {
  const causes = new PartitionCauses();
  const unfence = (brokerId) => ({ type: "BrokerRegistrationChange", brokerId, fenced: false });
  const [all, place] = [[1, 2, 3], { topicId: "x", partitionId: 0 }];
  causes.committed([unfence(3), marker("begin"), unfence(2), marker(last)]);
  causes.committed([{ type: "Partition", ...place, replicas: all, isr: all, leader: 1 }]);
  const problems = causes.committed([{ type: "PartitionChange", ...place, leader: 3 }]);
  expect(problems.join()).toMatch(expected);
});
