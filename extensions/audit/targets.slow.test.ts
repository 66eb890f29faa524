/** Tests that the incidents reach the controllers and the internal topics as the files configure them. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { TRANSACTIONS_FACTOR, TRANSACTIONS_MIN_ISR } from "../../src/advice/settings.ts";
import { createRunner } from "../../src/campaign/workers/runners.ts";
import { RACK_AWARE_SELECTOR } from "../../src/model/kafka/config.ts";
import { runAudit } from "./audit.ts";
import { attacksOf, INCIDENTS } from "./incidents.ts";
import { systemIn } from "./testing/memory-disk.ts";
import { timingOf } from "./timing.ts";

const incident = (wanted) => INCIDENTS.find(({ name }) => name === wanted);

test("controllers stay in their racks, and a zone with most of them is lost", () => {
  const rack = fc.constantFrom("a", "b", "tie");
  fc.assert(
    fc.property(fc.tuple(rack, rack, rack), (racks) => {
      const files = [...racks, "a", "a", "b", "b"].map((one, i) => [
        `${i}.properties`,
        `node.id=${i}\nbroker.rack=${one}\nprocess.roles=${i < 3 ? "controller" : "broker"}\ncontroller.quorum.voters=0@x:1,1@y:1,2@z:1`,
      ]);
      const system = systemIn(Object.fromEntries(files));
      const attacks = attacksOf(incident("lost-zone"), system, timingOf(system));
      expect(attacks[0].fields.zones.nodes).toMatchObject({
        ctl1: racks[0],
        ctl2: racks[1],
        ctl3: racks[2],
      });
      const most = racks.find((one, i) => racks.indexOf(one) < i) ?? "a";
      expect(attacks.map(({ description }) => description).join()).toContain(`zone ${most} `);
    }),
    { numRuns: 15, examples: [[["a", "b", "tie"]], [["tie", "a", "tie"]]] },
  );
});

test.each([
  [TRANSACTIONS_FACTOR, 1, 3],
  [TRANSACTIONS_MIN_ISR, 3, 2],
])("%s=%i stops transactions, and %i is advised", async (setting, weak, value) => {
  const text = `process.roles=broker\ndefault.replication.factor=3\nmin.insync.replicas=2\n${setting}=${weak}`;
  const system = systemIn({ "server.properties": text }, undefined, {
    overrides: [{ key: "timeouts", value: "fast" }],
  });
  const crash = incident("broker-crash");
  const runner = await createRunner(0);
  const { impacts, recommended } = await runAudit({
    system,
    incidents: [crash],
    range: { from: 1, to: 1 },
    runner,
    onTrial() {},
    now: () => 0,
  }).finally(() => runner.close());
  expect(impacts.get(crash).untilRepair).toContain("noWrites");
  expect(recommended.edits).toMatchObject([{ setting, value, line: 4 }]);
});

test("a fault hits the broker from which a consumer with a rack reads, and another one", () => {
  const property = fc.property(
    fc.constantFrom("a", "b", "c"),
    fc.constantFrom(2, 3),
    fc.constantFrom("network-partition", "broker-crash", "hung-volume"),
    (rack, factor, name) => {
      const brokers = ["a", "b", "c"].map((own, i) => [
        `${i}.properties`,
        `node.id=${i}\nprocess.roles=broker\nbroker.rack=${own}\ndefault.replication.factor=${factor}\nreplica.selector.class=${RACK_AWARE_SELECTOR}`,
      ]);
      const consumer = ["consumer.properties", `group.id=billing\nclient.rack=${rack}`];
      const system = systemIn(Object.fromEntries([...brokers, consumer]));
      const isInRack = attacksOf(incident(name), system, timingOf(system)).map(
        ({ fields: { cluster, topics } }) => cluster.racks[topics[0].replicas[0][0] - 1] === rack,
      );
      expect(new Set(isInRack)).toEqual(new Set([true, false]));
    },
  );
  fc.assert(property, { numRuns: 18 });
});
