/** The extra that adds a load in bytes. It comes last, so that its records fit the others' limits. */
import { sizeBoundOf } from "../clients/record-size.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import type { Extras } from "./extra.ts";

/** With this many records a second, the trial costs little more. */
const RATE = 5;
const LEAST_ROOM = 200;
/** Only large records fill a socket's buffer. */
const BUFFERS = [32_768, 1_048_576, -1];

/** The largest record that the first producer's settings, its topics and the links allow. */
function roomIn(scenario: ParsedScenario): number {
  return Math.floor(sizeBoundOf(scenario, 0, Infinity).bytes);
}

export const THROUGHPUT: Extras = {
  throughput: {
    oneIn: 10,
    description:
      "A further producer with a `throughput` of up to 500 KB/s, in few, large records, and other socket buffers",
    applies: ({ isOpenEnded, scenario }) =>
      isOpenEnded &&
      scenario.producers.length > 0 &&
      scenario.producers.every(({ sends }) => sends === undefined) &&
      roomIn(scenario) >= LEAST_ROOM,
    add(trial) {
      const { scenario } = trial;
      const throughput = RATE * Math.min(roomIn(scenario), trial.pick(2_000, 20_000, 100_000));
      for (const { key: _, value: __, headers: ___, ...first } of scenario.producers.slice(0, 1)) {
        const config = { ...first.config };
        scenario.producers.push({ ...first, count: 1, padding: 0, throughput, config });
      }
      trial.setBrokers(
        trial.some({
          "replica.socket.receive.buffer.bytes": BUFFERS,
          "socket.send.buffer.bytes": BUFFERS,
          "socket.receive.buffer.bytes": BUFFERS,
        }),
      );
      for (const list of ["producers", "consumers"] as const)
        trial.setClients(list, () =>
          trial.some({ "send.buffer.bytes": BUFFERS, "receive.buffer.bytes": BUFFERS }),
        );
    },
  },
};
