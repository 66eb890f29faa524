import { expect, test } from "vitest";
import { Simulation } from "./simulation.ts";

/** A client sends a number every 100 ms. The server logs each one, but only syncs after the third. */
function counter(seed = 1) {
  const simulation = new Simulation(seed);
  const received = [];
  simulation.addNode("server", (node) => {
    const log = node.log("numbers");
    return (number, from) => {
      received.push([number, from]);
      log.append(number);
      if (number === 2) log.sync(() => {});
    };
  });
  simulation.addNode("client", (node) => {
    const send = (number) =>
      node.after(100, () => {
        node.send("server", number);
        send(number + 1);
      });
    send(0);
    return () => {};
  });
  return { simulation, received };
}

test("the seed decides the run", () => {
  const fingerprintOf = (seed) => {
    const { simulation } = counter(seed);
    simulation.inject([{ loss: "server", at: "200ms", for: "500ms", rate: "30%" }]);
    simulation.run("2s");
    return simulation.fingerprint;
  };
  expect(fingerprintOf(1)).toBe(fingerprintOf(1));
  expect(fingerprintOf(1)).not.toBe(fingerprintOf(2));
});

test.each([
  [{ kill: "server" }, [0, 1, 2, 3, 4]],
  [{ "power-off": "server", unsynced: "lost", torn: "never" }, [0, 1, 2]],
])("after %j the log has %j", (fault, expected) => {
  const { simulation } = counter();
  simulation.inject([{ ...fault, at: "550ms", for: "1s" }]);
  simulation.run("1s");
  expect(simulation.readLog("server", "numbers")).toEqual(expected);
});

test("a node restarts when its fault ends, and senders reconnect", () => {
  const { simulation, received } = counter();
  simulation.inject([{ kill: "server", at: "150ms", for: "300ms" }]);
  simulation.run("650ms");
  expect(received).toEqual([0, 4, 5].map((number) => [number, "client"]));
});

test("a run stops at the first violation", () => {
  const { simulation, received } = counter();
  simulation.invariant("few", () => received.length < 3 || "three arrived");
  expect(simulation.run("1s")).toMatchObject({ invariant: "few", message: "three arrived" });
  expect(simulation.now).toBeLessThan(350);
});

test.each([
  [{ kill: "servr", at: "1s" }, 'Did you mean "server"?'],
  [{ partition: "server", peers: "brokers", at: "1s" }, 'no node "brokers"'],
  [{ kill: "server" }, "at"],
  [{ kill: "server", when: "controller changes" }, "triggers need a Kafka cluster"],
])("the fault %j is rejected", (fault, message) => {
  expect(() => counter().simulation.inject([fault])).toThrow(message);
});

test("readLog rejects a misspelled name, but waits for a log that is opened late", () => {
  const run = (name) => {
    const simulation = new Simulation(1);
    simulation.addNode("a", (node) => {
      node.after(100, () => node.log("journal").append(1));
      return () => {};
    });
    simulation.invariant("short", () => simulation.readLog("a", name).length < 2);
    return simulation.run("1s");
  };
  expect(run("journal")).toBeNull();
  expect(() => run("jornal")).toThrow('Did you mean "journal"?');
});
