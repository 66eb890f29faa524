import { execFileSync } from "node:child_process";
import { afterEach, expect, it, vi } from "vitest";
import { Realm } from "../realm.ts";
import { fixLocale } from "./locale.ts";

const PROBE = `JSON.stringify([
  ["2026"], ["2026-03-08"], ["2026-3-8"], ["2026-03-08T02:30"], ["2026-03-08 02:30:01.5"], ["3/8/2026"],
  ["2026-03-08T02:30:00+02:00"], ["2026-03-08 02:30:00-03"], ["2026-03-08T02:30Z"], ["March 8, 2026 2:30 PM"],
  ["Sun, 08 Mar 2026 02:30:00 GMT"], ["8 Mar 2026 02:30 PST"], ["nonsense"], [""], [0], [-1e14], [99, 1], [2026, 2, 8, 2],
].map((args) => new Date(...args)).map((date) => [
  +date, String(date), date.toDateString(), date.toTimeString(), date.toLocaleString(), date.getDay(),
  date.toLocaleTimeString("de", { timeZone: "Asia/Tokyo" }), date.getTimezoneOffset(), date.setHours(5),
]).concat(Intl.DateTimeFormat().resolvedOptions(), new Intl.NumberFormat().format(1234.5)))`;

afterEach(() => void vi.unstubAllEnvs());

it("a realm in another time zone treats dates as Node does in UTC", () => {
  const env = { TZ: "UTC", LC_ALL: "en_US.UTF-8" };
  const expected = execFileSync(process.execPath, ["-p", PROBE], { env, encoding: "utf8" });
  vi.stubEnv("TZ", "America/New_York");
  const realm = new Realm({ name: "probe", uncaught() {}, rejected() {}, idle: () => false });
  expect(realm.evaluate("new Date(0).getHours()")).toBe(19);
  fixLocale(realm);
  expect(JSON.parse(realm.evaluate(PROBE) as string)).toEqual(JSON.parse(expected));
});

it("typed arrays use en-US in a realm, and the host's locale outside it", () => {
  const { toLocaleString: original } = Number.prototype;
  const german = vi.spyOn(Number.prototype, "toLocaleString").mockImplementation(function (
    this: number,
    locales,
  ) {
    return original.call(this, locales ?? "de");
  });
  const realm = new Realm({ name: "probe", uncaught() {}, rejected() {}, idle: () => false });
  fixLocale(realm);
  const numbers = Float64Array.of(1234.5);
  const texts = [numbers.toLocaleString()];
  realm.turn(() => texts.push(numbers.toLocaleString(), numbers.toLocaleString("de")));
  german.mockRestore();
  expect(texts).toEqual(["1.234,5", "1,234.5", "1.234,5"]);
});
