/** Puts a realm in UTC and the locale en-US. V8 takes both from the process, which belongs to the user. */
import { types } from "node:util";
import { Script } from "node:vm";
import { Realm } from "../realm.ts";

const PATCH = new Script(
  String.raw`(function () {
  const localesOf = (given) => given === undefined ? "en-US" : [...Intl.getCanonicalLocales(given), "en-US"];
  const inUtc = (options) => options?.timeZone === undefined ? { ...options, timeZone: "UTC" } : options;
  const asGiven = (options) => options;
  const localize = (owner, names, optionsOf) => {
    for (const name of names) {
      const original = owner[name];
      owner[name] = function (locales, options) {
        return original.call(this, localesOf(locales), optionsOf(options));
      };
    }
  };
  const date = Date.prototype;
  localize(date, ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"], inUtc);
  localize(Number.prototype, ["toLocaleString"], asGiven);
  localize(BigInt.prototype, ["toLocaleString"], asGiven);
  localize(String.prototype, ["toLocaleLowerCase", "toLocaleUpperCase"], asGiven);
  const { localeCompare } = String.prototype;
  String.prototype.localeCompare = function (other, locales, options) {
    return localeCompare.call(this, other, localesOf(locales), options);
  };
  for (const name of Object.getOwnPropertyNames(Intl)) {
    if (Intl[name].supportedLocalesOf === undefined) continue;
    const optionsOf = name === "DateTimeFormat" ? inUtc : asGiven;
    const complete = ([locales, options]) => [localesOf(locales), optionsOf(options)];
    Intl[name] = new Proxy(Intl[name], {
      apply: (original, self, args) => Reflect.apply(original, self, complete(args)),
      construct: (original, args, target) => Reflect.construct(original, complete(args), target),
    });
  }

  for (const name of Object.getOwnPropertyNames(date)) {
    if (/^[gs]etUTC/.test(name)) date[name.replace("UTC", "")] = date[name];
  }
  date.getYear = function () { return this.getUTCFullYear() - 1900; };
  date.getTimezoneOffset = function () { return Number.isNaN(this.getTime()) ? NaN : 0; };
  const { toUTCString } = date;
  const formatAs = (pattern) => function () {
    return toUTCString.call(this).replace(/(\w+), (\d+) (\w+) (\S+) (\S+) GMT/, pattern);
  };
  const [day, time] = ["$1 $3 $2 $4", "$5 GMT+0000 (Coordinated Universal Time)"];
  date.toDateString = formatAs(day);
  date.toTimeString = formatAs(time);
  date.toString = formatAs(day + " " + time);

  const LocalDate = Date;
  const ZONE = /(?<![a-z])(z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:[\d.]+\s*([ap]m\s*)?[+-]\d/i;
  const ISO_DAY = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
  const parse = (value) => {
    const text = String(value);
    const local = LocalDate.parse(text);
    if (Number.isNaN(local) || ZONE.test(text) || ISO_DAY.test(text)) return local;
    return LocalDate.parse(text + (/\dT\d/i.test(text) ? "Z" : " UTC"));
  };
  function UtcDate(...args) {
    const [first] = args;
    const value = args.length > 1 ? LocalDate.UTC(...args) : typeof first === "string" ? parse(first) : first;
    return Reflect.construct(LocalDate, [value], new.target);
  }
  Object.setPrototypeOf(UtcDate, LocalDate);
  UtcDate.prototype = date;
  UtcDate.parse = parse;
  globalThis.Date = UtcDate;
})()`,
  { filename: "kafka-trial:locale" },
);

const FIXED = new WeakSet<Realm>();
const TYPED_ARRAY: Uint8Array = Object.getPrototypeOf(Uint8Array.prototype);
const { toLocaleString: inHostLocale } = TYPED_ARRAY;

/** Realms share the host's typed arrays, so their method has to ask whose code is running. */
function inCallersLocale(
  this: Uint8Array,
  locales?: string | string[],
  options?: Intl.NumberFormatOptions,
): string {
  const isFixed = Realm.current !== null && FIXED.has(Realm.current);
  const chosen = isFixed ? [...Intl.getCanonicalLocales(locales), "en-US"] : locales;
  return Reflect.apply(inHostLocale, this, [chosen, options]);
}

/** Call this before `setGlobals`, whose `Date` supplies the current time. */
export function fixLocale(realm: Realm): void {
  PATCH.runInContext(realm.context);
  FIXED.add(realm);
  TYPED_ARRAY.toLocaleString = inCallersLocale;
}

/** Moves the dates in a value that Node has created into the realm, so that they are in its time zone. */
export function withOwnDates<Value>(realm: Realm, value: Value): Value {
  const { prototype } = realm.global["Date"] as DateConstructor;
  const parts = new Set<unknown>([value]);
  for (const part of parts) {
    if (typeof part !== "object" || part === null || ArrayBuffer.isView(part)) continue;
    if (types.isDate(part)) Object.setPrototypeOf(part, prototype);
    for (const inner of types.isMap(part) || types.isSet(part) ? part : Object.values(part))
      parts.add(inner);
  }
  return value;
}
