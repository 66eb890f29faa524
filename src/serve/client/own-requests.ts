/**
 * Servers that do what they are told keep web pages away: a request from a page has an Origin, and one by way
 * of a name that was bent to this machine has a foreign Host.
 */
export const REFUSED = "requests of web pages and foreign hosts are refused";

interface Headers {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}

/** `names`: by which the server is reached, besides those of this machine itself. */
export function isForeign({ host = "", origin }: Headers, names: readonly string[]): boolean {
  const known = [...names, "localhost", "127.0.0.1", "[::1]"];
  return origin !== undefined || !known.includes(host.replace(/:\d+$/, ""));
}
