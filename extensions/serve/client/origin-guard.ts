/**
 * Protects the control servers from web pages. A request from a page carries an Origin header, and
 * a DNS rebinding request carries a foreign Host header.
 */
export const REFUSED = "requests from web pages and foreign hosts are refused";

interface Headers {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}

/** `names` are the server's host names in addition to the loopback ones. */
export function isForeign({ host = "", origin }: Headers, names: readonly string[]): boolean {
  const known = [...names, "localhost", "127.0.0.1", "[::1]"];
  return origin !== undefined || !known.includes(host.replace(/:\d+$/, ""));
}
