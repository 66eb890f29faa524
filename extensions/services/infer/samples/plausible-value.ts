/** Invents a value for a field of which only the name, and perhaps the type, is known. */

const NUMBER_NAME =
  /(amount|price|quantity|qty|count|total|age|cents|stock|number|score|rating|value)$/i;
const NUMBER_TYPE = /^(int|integer|long|short|double|float|number|bigdecimal|biginteger)$/i;

export function plausibleValue(name: string, type = ""): unknown {
  if (NUMBER_TYPE.test(type) || (type === "" && NUMBER_NAME.test(name)))
    return /price|amount|total|age$/i.test(name) ? 25 : 1;
  if (/^bool/i.test(type)) return true;
  if (/^uuid$/i.test(type)) return "00000000-0000-4000-8000-000000000001";
  if (/^(localdate|date)$/i.test(type)) return "2026-01-01";
  if (/^localdatetime$/i.test(type)) return "2026-01-01T00:00:00";
  if (/date|instant/i.test(type)) return "2026-01-01T00:00:00Z";
  if (/mail/i.test(name + type)) return "user@example.com";
  if (/currency/i.test(name)) return "USD";
  return type === "" && /^(items|products)$/.test(name) ? [] : "sample";
}
