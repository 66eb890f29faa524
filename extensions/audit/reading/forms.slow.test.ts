/** Tests that a generated system reads back the same in every format, however its files are split and ordered. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { UNCLEAN } from "../../../src/advice/settings.ts";
import { sized } from "../../../src/util/testing/samples.ts";
import { minIsrOf, offsetsFactorOf } from "../system.ts";
import { plainSystems } from "../testing/generated.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { CLUSTER_WRITERS, formsOf } from "../testing/writers.ts";

const sorted = (items) => items.map((one) => JSON.stringify(one)).sort();

function expected({ mode, quorum, brokers, topics, ...system }) {
  const hasRacks = brokers[0].rack !== null;
  const rackOf = (id) => brokers.find((one) => one.id === id).rack;
  return {
    quorum: {
      kind: mode === "zookeeper" ? mode : "controllers",
      size: quorum,
      isCombined: mode === "combined",
    },
    brokers: sorted(brokers.map(({ rack, isController }) => [rack, isController])),
    topics: sorted(
      topics.map(({ name, factor, minIsr, replicas }) => [
        name,
        factor,
        minIsr ?? system.minIsr,
        hasRacks ? replicas?.map(rackOf) : null,
      ]),
    ),
    config: [system.isUnclean, system.offsetsFactor],
    producers: [[system.acks, system.isIdempotent]],
  };
}

function actual(system) {
  const { quorum, brokers, topics, config, producers, isRackAware } = system;
  return {
    quorum,
    brokers: sorted(
      brokers.map(({ zone, isController }) => [isRackAware ? zone : null, isController]),
    ),
    topics: sorted(
      topics.map((one) => [
        one.name,
        one.replicationFactor,
        minIsrOf(one, system),
        one.assignment?.[0].map((i) => brokers[i].zone),
      ]),
    ),
    config: [config[UNCLEAN], offsetsFactorOf(system)],
    producers: producers.map(({ fields }) => [
      fields.config.acks,
      fields.config["enable.idempotence"],
    ]),
  };
}

test.each(Object.entries(CLUSTER_WRITERS))("a system reads back from %s", (_, write) => {
  const forms = plainSystems(4)
    .filter((plain) => write(plain) !== null)
    .chain((plain) =>
      formsOf(plain, write(plain)).chain((files) => {
        const names = Object.keys(files);
        const order = fc.shuffledSubarray(names, { minLength: names.length });
        return fc.tuple(fc.constant(plain), fc.constant(files), order);
      }),
    );
  const readsBack = fc.property(forms, ([plain, files, order]) => {
    expect(actual(systemIn(files, order))).toEqual(expected(plain));
    expect(actual(systemIn(files, ["."]))).toEqual(expected(plain));
  });
  fc.assert(readsBack, { numRuns: sized(20, 200), endOnFailure: true });
});
