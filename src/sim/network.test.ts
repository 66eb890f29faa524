/** Tests connections, partitions, packet loss and message rules. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ActiveRule, type MessageRule } from "./message-rule.ts";
import { ECHO, type Text, twoNodes } from "./testing/two-nodes.ts";
import type { World } from "./world.ts";

describe("connections", () => {
  it("delivers in order and responds after the handshake", () => {
    const { world, client } = twoNodes();
    for (const text of ["a", "b", "c"]) client.connection.send({ text });
    world.runUntil(1_000_000);
    expect(client.received).toEqual(["open", "a!", "b!", "c!"]);
  });

  it("keeps the order of messages written before the handshake completes", () => {
    const { world, client } = twoNodes();
    client.connection.send({ text: "a" });
    world.pause(world.node(1));
    world.runUntil(100_000);
    client.connection.send({ text: "b" });
    world.resume(world.node(1));
    world.runUntil(200_000);
    expect(client.received).toEqual(["open", "a!", "b!"]);
  });

  it("keeps the order under any mix of delayed messages, clogs and partitions", () => {
    const step = fc.tuple(
      fc.constantFrom("send", "delay", "clog", "block"),
      fc.constantFrom(0, 1_000, 300_000),
      fc.nat(5),
    );
    const property = fc.property(fc.array(step, { minLength: 12 }), (steps) => {
      const { world, client } = twoNodes();
      const { network } = world;
      const responses = ["open"];
      for (const [i, [kind, pause, tenths]] of steps.entries()) {
        const message = { text: `${i}` };
        const action = { kind: "delay", by: tenths * 100_000 };
        const rule = {
          type: ECHO.typeOf(message),
          from: 1,
          to: 0,
          action,
          perMille: 1000,
          times: 1,
        };
        if (kind === "delay") network.rules.push(new ActiveRule(rule));
        const isCut = kind === "clog" || kind === "block";
        if (isCut) network[kind](1, 0);
        client.connection.send(message);
        responses.push(`${i}!`);
        world.runUntil(world.now + pause);
        if (isCut) network[`un${kind}`](1, 0);
      }
      world.runUntil(60_000_000);
      expect(client.received).toEqual(responses);
    });
    fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it("freezes messages in checked mode", () => {
    const { client } = twoNodes();
    const message = { text: "a" };
    client.connection.send(message);
    expect(Object.isFrozen(message)).toBe(true);
  });

  it("is closed by the operating system when the process is killed", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.kill(world.node(0));
    world.runUntil(20_000);
    expect(client.received).toEqual(["open", "closed: closed"]);
  });

  it("is refused if no process is listening", () => {
    const { world, client } = twoNodes();
    world.kill(world.node(0));
    world.runUntil(20_000);
    expect(client.received).toEqual(["closed: refused"]);
  });

  it("stays half-open after a power failure until the machine is back", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.powerOff(world.node(0));
    client.connection.send({ text: "lost" });
    world.runUntil(5_000_000);
    expect(client.received).toEqual(["open"]);
    world.start(world.node(0));
    world.runUntil(60_000_000);
    expect(client.received).toEqual(["open", "closed: reset"]);
  });

  it("holds messages during a partition and delivers them in order after it", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.block(1, 0);
    for (const text of ["a", "b"]) client.connection.send({ text });
    world.runUntil(1_000_000);
    expect(client.received).toEqual(["open"]);
    world.network.unblock(1, 0);
    client.connection.send({ text: "c" });
    world.runUntil(10_000_000);
    expect(client.received).toEqual(["open", "a!", "b!", "c!"]);
  });

  it("loses no message that was in flight when the partition started", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    client.connection.send({ text: "a" });
    world.network.block(1, 0);
    client.connection.send({ text: "b" });
    world.runUntil(500_000);
    expect(client.received).toEqual(["open"]);
    world.network.unblock(1, 0);
    world.runUntil(10_000_000);
    expect(client.received).toEqual(["open", "a!", "b!"]);
  });

  it("delivers held messages as soon as a clog ends", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.clog(1, 0);
    client.connection.send({ text: "a" });
    world.runUntil(9_000_000);
    world.network.unclog(1, 0);
    world.runUntil(9_010_000);
    expect(client.received).toEqual(["open", "a!"]);
  });

  it("keeps held and in-flight messages in order across a clog or block", () => {
    for (const end of ["clog", "block"] as const) {
      const { world, client } = twoNodes();
      world.runUntil(10_000);
      const link = world.network.link(1, 0);
      client.connection.send({ text: "a" });
      link.extraLatency = { minimum: 5_000_000, tail: 0 };
      client.connection.send({ text: "b" });
      world.network[end](1, 0);
      world.runUntil(100_000);
      client.connection.send({ text: "c" });
      world.runUntil(1_000_000);
      world.network[end === "clog" ? "unclog" : "unblock"](1, 0);
      world.runUntil(40_000_000);
      expect(client.received).toEqual(["open", "a!", "b!", "c!"]);
    }
  });

  it("times out during a long partition", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.block(1, 0);
    client.connection.send({ text: "a" });
    world.runUntil(2_000_000_000);
    expect(client.received).toEqual(["open", "closed: timeout"]);
  });

  it("resets on request, on both sides", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.reset(world.node(0), world.node(1));
    world.runUntil(20_000);
    expect(client.received).toEqual(["open", "closed: reset"]);
    expect(world.node(0).context?.endpoints.size).toBe(0);
  });

  it("receives nothing on a half-open connection", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.halfOpen(world.node(0), world.node(1));
    client.connection.send({ text: "a" });
    world.runUntil(60_000_000);
    expect(client.received).toEqual(["open"]);
  });

  it("delays lost packets by retransmission timeouts", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.link(1, 0).lossPerMille = 900;
    client.connection.send({ text: "a" });
    world.runUntil(100_000);
    expect(client.received).toEqual(["open"]);
    world.runUntil(900_000_000);
    expect(client.received.slice(1).length).toBe(1);
  });

  it("delivers everything in order with the first retransmission after packet loss has ended", () => {
    const rates = fc.array(fc.integer({ min: 1, max: 990 }), { minLength: 1, maxLength: 20 });
    const property = fc.property(rates, fc.integer({ min: 1, max: 2_000_000 }), (steps, gap) => {
      const { world, client } = twoNodes();
      world.runUntil(10_000);
      const link = world.network.link(1, 0);
      for (const [i, rate] of steps.entries()) {
        link.setLoss(rate);
        client.connection.send({ text: `${i}` });
        world.runUntil(world.now + gap);
      }
      link.setLoss(0);
      client.connection.send({ text: "last" });
      // The backoff doubles, so a message waits at most as long as it has waited already.
      world.runUntil(2 * world.now + 250_000);
      expect(client.received).toEqual(["open", ...steps.map((_, i) => `${i}!`), "last!"]);
      expect(link.delayed.size).toBe(0);
    });
    fc.assert(property, { seed: 1 });
  });

  it("breaks a connection under packet loss only when TCP gives up", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.link(1, 0).setLoss(1000);
    client.connection.send({ text: "a" });
    world.runUntil(900_000_000);
    expect(client.connection.open).toBe(true);
    world.runUntil(930_000_000);
    expect(client.connection.open).toBe(false);
    expect(client.received).not.toContain("a!");
  });

  it("does not retransmit after the sender loses power", () => {
    const story = (fail: (world: World) => void) => {
      const { world, client } = twoNodes();
      world.runUntil(10_000);
      client.connection.send({ text: "through" });
      const link = world.network.link(1, 0);
      link.lossPerMille = 1000;
      link.drawLossPenalty = () => 200_000;
      client.connection.send({ text: "lost" });
      link.lossPerMille = 0;
      client.connection.send({ text: "behind" });
      const received: string[] = [];
      world.network.tap = {
        sent: () => {},
        arrived: (_from, to, _service, message) => {
          if (to === 0) received.push((message as Partial<Text>).text ?? "FIN");
        },
      };
      fail(world);
      world.runUntil(10_000_000);
      return received;
    };
    const client = (world: World) => world.node(1);
    expect(story((world) => world.kill(client(world)))).toEqual([
      "through",
      "lost",
      "behind",
      "FIN",
    ]);
    expect(story((world) => world.powerOff(client(world)))).toEqual(["through"]);
    const both = (world: World) => {
      world.kill(client(world));
      world.powerOff(client(world));
    };
    expect(story(both)).toEqual(["through"]);
  });

  it("adds transmission time on a link with limited bandwidth", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.link(1, 0).bytesPerSecond = 100;
    client.connection.send({ text: "x".repeat(100) });
    world.runUntil(900_000);
    expect(client.received).toEqual(["open"]);
    world.runUntil(1_100_000);
    expect(client.received.length).toBe(2);
  });

  it("lets a paused process respond later, in order", () => {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.pause(world.node(0));
    for (const text of ["a", "b"]) client.connection.send({ text });
    world.runUntil(5_000_000);
    expect(client.received).toEqual(["open"]);
    world.resume(world.node(0));
    world.runUntil(5_010_000);
    expect(client.received).toEqual(["open", "a!", "b!"]);
  });
});

describe("message rules", () => {
  const base = { from: null, to: 0, perMille: 1000, times: 1 };

  function withRule(type: string, action: MessageRule["action"], ...texts: string[]) {
    const { world, client } = twoNodes();
    world.runUntil(10_000);
    world.network.rules.push(new ActiveRule({ ...base, type, action }));
    for (const text of texts) client.connection.send({ text });
    return { world, client };
  }

  it("keep a held message, and those after it, until it is released", () => {
    const { world, client } = withRule("held", { kind: "hold" }, "before", "held", "after");
    world.runUntil(60_000_000);
    expect(client.received).toEqual(["open", "before!"]);
    const held = [...world.network.held];
    expect(held).toMatchObject([{ type: "held", from: 1, to: 0, message: { text: "held" } }]);
    held[0].release();
    held[0].release();
    world.runUntil(61_000_000);
    expect(client.received).toEqual(["open", "before!", "held!", "after!"]);
    expect(world.network.held.size).toBe(0);
  });

  it("lose a held message only with its connection", () => {
    const { world, client } = withRule("held", { kind: "hold" }, "held", "after");
    world.runUntil(1_000_000);
    const [held] = world.network.held;
    held.discard();
    held.release();
    world.runUntil(2_000_000);
    expect(client.received).toEqual(["open", "closed: reset"]);
    expect(world.network.held.size).toBe(0);
  });

  it("keep a held message after its sender has closed, and drop it when its receiver dies", () => {
    const { world, client } = withRule("held", { kind: "hold" }, "held");
    world.runUntil(1_000_000);
    const [held] = world.network.held;
    expect(held.isAbandoned()).toBe(false);
    client.connection.close();
    world.runUntil(2_000_000);
    expect([held.isAbandoned(), world.network.held.has(held)]).toEqual([true, true]);
    world.kill(world.node(0));
    expect(world.network.held.size).toBe(0);
  });

  it("hold up the messages after a delayed one", async () => {
    const late = { kind: "delay", by: 1_000_000 } as const;
    const { world, client } = withRule("late", late, "before", "late", "behind");
    world.runUntil(1_000_000);
    expect(client.received).toEqual(["open", "before!"]);
    world.runUntil(3_000_000);
    expect(client.received).toEqual(["open", "before!", "late!", "behind!"]);
  });

  it("drop a message and everything after it", async () => {
    const { world, client } = withRule("drop", { kind: "drop" }, "plain", "drop", "behind");
    world.runUntil(3_000_000);
    expect(client.received).toEqual(["open", "plain!"]);
  });

  it("deliver a duplicate over a second connection, possibly before the original", async () => {
    const action = { kind: "duplicate", after: 1_000_000 } as const;
    const { world, client } = withRule("twice", action, "twice");
    const arrived: string[] = [];
    world.network.tap = {
      sent: () => {},
      arrived: (_from, to, _service, message) => {
        if (to === 0) arrived.push((message as Text).text);
      },
    };
    world.runUntil(20_000);
    expect(client.received).toEqual(["open", "closed: reset"]);
    const again = client.context.connect(0, ECHO, { onMessage: () => {}, onClose: () => {} });
    for (const text of ["twice", "next"]) again.send({ text });
    world.runUntil(3_000_000);
    expect(arrived).toEqual(["twice", "next", "twice"]);
    expect(client.received).toEqual(["open", "closed: reset"]);
  });
});
