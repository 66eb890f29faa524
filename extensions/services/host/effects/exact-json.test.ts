import { Decimal128, Long, serialize } from "bson";
import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeBson } from "../../databases/real/bson.ts";
import { parseExactly } from "./exact-json.ts";

const balances = fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n });

test("a number in JSON keeps all of its digits, and text stays as it is", () => {
  const property = fc.property(
    balances,
    fc.constantFrom("", ".25"),
    fc.string(),
    (whole, cents, text) => {
      const note = `${text}${whole}`;
      const row = parseExactly(`{"note":${JSON.stringify(note)},"balance":${whole}${cents}}`);
      expect([row.note, String(row.balance)]).toEqual([note, `${whole}${cents}`]);
    },
  );
  fc.assert(property, { seed: 1 });
});

test("a number in BSON keeps all of its digits", () => {
  const property = fc.property(balances, (cents) => {
    const count = BigInt.asIntN(64, cents);
    const document = { count: Long.fromBigInt(count), price: Decimal128.fromString(`${cents}E-2`) };
    const row = decodeBson(Buffer.from(serialize(document)), true);
    expect([String(row.count), row.price]).toEqual([`${count}`, `${cents}e-2`]);
  });
  fc.assert(property, { seed: 1 });
});
