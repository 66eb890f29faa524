/** Observations have the bytes of a key or value. Histories and sentences have its text. */

const NOT_ASCII = /[\u0080-\uffff]/;

/** The UTF-8 encoding of a text. */
export function bytesOf(text: string): string {
  if (!NOT_ASCII.test(text)) return text;
  const escaped = encodeURIComponent(text.replace(/\p{Surrogate}/gu, "\ufffd"));
  return escaped.replace(/%(..)/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Looks up a finding's record, which may be its text, in a map by bytes. */
export function byRecord<T>(map: ReadonlyMap<string, T>, record: string): T | undefined {
  return map.get(record) ?? map.get(bytesOf(record));
}

/** A key or value for a sentence. Anything but UTF-8 stays as it is. */
export function quoted(bytes: string | null): string {
  if (bytes === null || !NOT_ASCII.test(bytes)) return `"${bytes}"`;
  const escaped = bytes.replace(/[%\u0080-\u00ff]/g, (one) => `%${one.charCodeAt(0).toString(16)}`);
  try {
    return `"${decodeURIComponent(escaped)}"`;
  } catch {
    return `"${bytes}"`;
  }
}
