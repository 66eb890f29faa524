/** Learns from ten orders without faults, and then checks runs in which one order goes wrong. */
import { describe, expect, it } from "vitest";
import { checkFlows } from "./check.ts";
import { type Evidence, idsIn, itemsOf } from "./items.ts";
import { learnFlows } from "./learn.ts";
import { toneOf } from "./printed.ts";
import { unnoticedMistake } from "./self-test.ts";

interface Order {
  readonly status?: number | null;
  readonly rows?: number;
  readonly state?: string;
  readonly events?: number;
  /** The idempotency key of each call. */
  readonly calls?: readonly (string | null)[];
  readonly deadLetters?: number;
}

const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

/** The request has a unique note. The row gets a serial number, and that is all the event has. */
function shop(last: Order = {}, calls: Order["calls"] = [null]): ReturnType<typeof itemsOf> {
  const orders: Order[] = [...times(9, () => ({})), last];
  const note = (i: number) => `note-00000000abcdef0${i}`;
  const record = (offset: number, value: object) => ({
    partition: 0,
    offset,
    timestamp: offset + 1,
    key: null,
    value: JSON.stringify(value),
  });
  const evidence = {
    startDate: 0,
    output: [],
    keyWrites: [],
    requests: [
      {
        place: "POST /orders",
        exchanges: orders.map(({ status = 201 }, i) => {
          const body = JSON.stringify({
            note: note(i),
            product: "11111111-1111-4111-8111-111111111111",
          });
          return { path: "/orders", headers: {}, body, answer: "", status, at: i };
        }),
      },
    ],
    rows: orders.flatMap(({ rows = 1, state = "PAID" }, i) =>
      times(rows, (j) => ({ table: "orders", columns: { id: 100 * j + i, note: note(i), state } })),
    ),
    records: new Map([
      [
        "placed",
        orders.flatMap(({ events = 1 }, i) => times(events, () => record(i, { orderId: i }))),
      ],
      [
        "placed.DLT",
        orders.flatMap(({ deadLetters = 0 }, i) =>
          times(deadLetters, () => record(i, { note: note(i) })),
        ),
      ],
    ]),
    calls: orders.flatMap((order, i) =>
      (order.calls ?? calls).map((key) => {
        const headers = key === null ? {} : { "idempotency-key": `${key}${i}` };
        return {
          method: "POST",
          url: `https://pay.example/v1/charges/${note(i)}`,
          headers,
          body: "",
          answer: "",
          status: 200,
          at: i + 1,
        };
      }),
    ),
  };
  return itemsOf(evidence as unknown as Evidence);
}

const always = () => true;
const CHARGES = "POST https://pay.example/v1/charges/*";
const rules = { ...learnFlows(shop(), always), readers: {} };
const problems = (last: Order) =>
  checkFlows(shop(last), rules, always).problems.map(
    ({ check, observed }) => `${check}: ${observed}`,
  );

it("learns the effects of a request, through a random ID and then a serial number", () => {
  expect(rules.flows).toEqual([
    {
      input: "POST /orders",
      causes: { "table orders": 1, "column orders.state": 1, "topic placed": 1, [CHARGES]: 1 },
      atMost: { "table orders": 1, [CHARGES]: 1 },
    },
  ]);
  expect(rules.ids["POST /orders"]).toEqual(["body.note"]);
});

it("requires only the effects that every input had", () => {
  expect(learnFlows(shop({ events: 0 }), always).flows[0]?.causes).not.toHaveProperty(
    "topic placed",
  );
});

describe("under faults", () => {
  it("an accepted request needs all its effects", () => {
    expect(problems({})).toEqual([]);
    expect(problems({ events: 0 })).toEqual([
      expect.stringMatching(
        /^effect-missing: POST \/orders \(00000000abcdef09\) .* got status 201, but never reached topic placed$/,
      ),
    ]);
  });

  it.each([null, 500])("a request with status %s has all its effects or none", (status) => {
    expect(problems({ status })).toEqual([]);
    expect(problems({ status, rows: 0, events: 0, calls: [] })).toEqual([]);
    expect(problems({ status, events: 0, calls: [] })).toEqual([
      expect.stringMatching(/^effects-partial: .* is in table orders.* but not in/),
    ]);
  });

  it("a row that is there from the start needs no event", () => {
    const withSeed = (items) => {
      const row = { table: "orders", columns: { id: 999, note: "note-00000000abcdef77" } };
      const none = { requests: [], records: new Map(), calls: [], keyWrites: [], output: [] };
      return [...itemsOf({ ...none, rows: [row] }), ...items];
    };
    const learned = { ...learnFlows(withSeed(shop()), always), readers: {} };
    expect(checkFlows(withSeed(shop()), learned, always).problems).toEqual([]);
    const unanswered = shop({ events: 0, calls: [] }).filter(
      ({ kind, at }) => kind !== "request" || at < 9,
    );
    expect(checkFlows(withSeed(unanswered), learned, always).problems).toMatchObject([
      { check: "effects-partial", observed: expect.stringContaining("abcdef09") },
    ]);
  });

  it("a repeated row or call is a problem, unless the calls share an idempotency key", () => {
    expect(problems({ rows: 2 })).toEqual([
      expect.stringContaining("reached table orders 2 times instead of 1"),
    ]);
    expect(problems({ calls: [null, null] })).toEqual([
      expect.stringContaining(`reached ${CHARGES} 2 times`),
    ]);
    expect(problems({ calls: ["a", "a"] })).toEqual([]);
    expect(problems({ calls: ["a", "b"] })).toEqual([
      expect.stringContaining("with different idempotency keys"),
    ]);
  });

  it("a row must leave its initial state, but may end in another one", () => {
    expect(problems({ state: "PENDING" })).toEqual([
      expect.stringContaining("never reached column orders.state"),
    ]);
    expect(problems({ state: "CANCELED" })).toEqual([]);
  });

  it("a repeated record and a dead letter are only reported", () => {
    expect(checkFlows(shop({ events: 2 }), rules, always)).toMatchObject({
      problems: [],
      repeated: 1,
      notes: [expect.stringContaining("1 input reached topic placed more than once")],
    });
    expect(checkFlows(shop({ events: 0, deadLetters: 1 }), rules, always)).toMatchObject({
      problems: [],
      notes: [expect.stringContaining("ended in topic placed.DLT")],
    });
  });
});

describe("the checks are tried on planted mistakes", () => {
  const mistake = (items) =>
    unnoticedMistake(items, rules, always, checkFlows(items, rules, always));

  it("and object to each", () => expect(mistake(shop())).toBeNull());

  it("and are not trusted if something else always stands in for an effect", () => {
    const items = shop();
    const copies = items
      .filter(({ kind }) => kind === "request")
      .map((one) => ({ ...one, kind: "record", place: "topic audit" }));
    expect(mistake([...items, ...copies])).toBe(
      "an effect of POST /orders is removed from topic placed",
    );
  });
});

it.each([
  ["report", "out", 'billed {"error":null}'],
  ["report", "out", "read from payment-failed: 7"],
  ["report", "err", "INFO:root:billed 7"],
  ["report", "err", "2026/01/01 00:00:07 billed 7"],
  ["aside", "err", "billed 7"],
  ["aside", "out", "WARN dropped 7"],
  ["error", "out", "12:00 ERROR order 7"],
  ["error", "out", '{"level":50,"msg":"order 7"}'],
  ["error", "err", "2026/01/01 00:00:07 failed to bill 7"],
])("%s is the tone of std%s %s", (tone, stream, text) =>
  expect(toneOf({ text, stream })).toBe(tone),
);

it("takes random strings for IDs, but not words or timestamps", () => {
  const text =
    "Processing 1767225600000 order-7efa6c25 p1:k4:0 01ARZ3NDEKTSV4RRFFQ69G5FAV 123456789";
  expect(idsIn(text)).toEqual(["7efa6c25", "p1:k4:0", "01arz3ndektsv4rrffq69g5fav", "123456789"]);
});

it.each(["StartProcess", "new-projects"])(
  "the id in a record of %s is that of the row",
  (topic) => {
    const exchanges = [{ path: "/projects", answer: '{"id":7}', status: 200, at: 1 }];
    const items = itemsOf({
      requests: [{ place: "POST /projects", exchanges }],
      records: new Map([[topic, [{ timestamp: 1, key: null, value: '{"id":7}' }]]]),
      rows: [{ table: "project", columns: { id: 7 } }],
      ...{ calls: [], keyWrites: [], output: [], startDate: 0 },
    });
    expect(items.flatMap(({ ids }) => [...ids.values()])).toEqual(Array(3).fill("project 7"));
  },
);
