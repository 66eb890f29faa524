import { inspect } from "node:util";
import fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { placeOfWrite } from "../host/effects/key-writes.ts";
import { EffectNames } from "../host/effects/names.ts";
import { Secrets } from "../host/secrets.ts";
import { readSecrets } from "./read-secrets.ts";

afterAll(() => vi.unstubAllEnvs());

function secretsWith(value) {
  vi.stubEnv("TARGET", value);
  const apps = [{ module: import.meta.dirname, env: { TARGET: "{{secret TARGET}}" } }];
  return new Secrets(readSecrets({ apps, topics: [], services: [] }));
}

test("a token inside a value is masked in requests and records", () => {
  const forms = fc.constantFrom(
    "https://hooks.example/T1/$",
    "https://a.example?k=$&b=1",
    "jdbc:db://h/shop?password=$",
    "Server=db;Pwd=$;A=1",
  );
  fc.assert(
    fc.property(forms, fc.stringMatching(/^[A-Z][a-zA-Z]{15,30}$/), (form, token) => {
      const value = form.replace("$", token);
      expect(secretsWith(value).mask(`POST ${value}`)).not.toContain(token);
    }),
  );
});

test("a value is masked however console.log quotes it", () => {
  fc.assert(
    fc.property(fc.stringMatching(/^["'`\\a]{1,6}$/), (marks) => {
      const value = `planted${marks}1`;
      expect(secretsWith(value).mask(inspect({ value }))).not.toContain("planted");
    }),
  );
});

test.each(["ann@corp.example", "shop:eu-17", "x"])(
  "a Redis key keeps its place with %s",
  (value) => {
    const place = "Redis INCR [secret TARGET]:order:*";
    const secrets = secretsWith(value);
    const placeOf = (key) =>
      placeOfWrite(
        { command: ["incr", secrets.traffic.mask(key)] },
        new EffectNames(secrets, [place]),
      );
    expect(placeOf(`${value}:order:17`)).toBe(place);
    expect(placeOf("other:order:17")).toBe("Redis INCR other:order:*");
  },
);

test("a number is not masked inside an ID", () => {
  expect(secretsWith("300000").mask("300000 af300000e1")).toBe("[secret TARGET] af300000e1");
});
