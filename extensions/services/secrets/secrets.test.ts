import fc from "fast-check";
import { expect, test } from "vitest";
import { newBatch } from "../../../src/protocol/records.ts";
import { maskedRecords } from "../host/masked-records.ts";
import { headerAsSent, withoutCredentials } from "../host/neighbors/credential-headers.ts";
import { Secrets } from "../host/secrets.ts";
import { encodingsOf } from "./encodings.ts";

const secretsOf = (text: string) =>
  new Secrets({
    values: new Map(),
    masked: new Map(encodingsOf(text).map((form) => [form, "KEY"])),
    lack: null,
  });

test("a secret is masked wherever it is in an encoded text", () => {
  const secret = fc.string({ unit: "grapheme", minLength: 6 });
  const property = fc.property(fc.string(), secret, fc.string(), (before, text, after) => {
    const whole = before + text + after;
    const forms = [
      ...(["base64", "base64url", "hex"] as const).map((one) => Buffer.from(whole).toString(one)),
      String(new URLSearchParams({ a: whole })),
      encodeURIComponent(whole),
      JSON.stringify(whole),
    ];
    for (const form of forms) expect(secretsOf(text).mask(form)).toContain("[secret KEY]");
  });
  fc.assert(property, { seed: 1 });
});

test("brokers get masked records, and consumers get each original back", () => {
  const values = ["s3cr3t-key", btoa("s3cr3t-key"), "plain", null];
  const batch = newBatch({
    records: values.map((value) => ({ timestamp: 0, key: value, value, headers: [] })),
  });
  const filter = maskedRecords(secretsOf("s3cr3t-key"));
  const stored = filter.produced(batch);
  expect(stored.records.map(({ value }) => value?.trim())).toEqual([
    "[secret KEY]",
    "[secret KEY]",
    "plain",
    undefined,
  ]);
  expect(filter.fetched(stored)).toEqual(batch);
});

test("a recorded header hides a credential of unknown origin, and keeps a reference", () => {
  const headers = { authorization: "Bearer abc", "x-api-key": "{{secret KEY}}", accept: "*/*" };
  expect(withoutCredentials({ headers }).headers).toEqual({
    ...headers,
    authorization: "Bearer [secret authorization]",
  });
});

test.each(["a:b", "ann:pw", "änn:p:w"])("the login %s is sent in base64", (login) => {
  const sent = `Basic ${Buffer.from(login).toString("base64")}`;
  expect([`Basic ${login}`, sent].map((one) => headerAsSent("Authorization", one))).toEqual([
    sent,
    sent,
  ]);
});
