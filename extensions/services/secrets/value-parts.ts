/** Takes a value apart by its syntax, as an application or its libraries would. */
import { orElse } from "../../../src/util/or-else.ts";

const PAIR = /[\w.-]=(?:"([^"]*)"|([^\s&;]+))|": *"([^"]*)"/g;

/** The host is left out, because a scenario has to name it. */
function partsOfUrl(text: string): string[] {
  if (!text.includes("://") || !URL.canParse(text)) return [];
  const { protocol, host, username, password, pathname, search } = new URL(text);
  const path = pathname.replace(/^\/|\/$/g, "");
  const endpoint = `${protocol}//${host}/${path}`.replace(/\/$/, "");
  const segments = host === "" ? [] : [endpoint, path, ...path.split("/")];
  return [username, password, search.slice(1), ...segments];
}

/** Returns its lines, the parts of a URL, the values of its pairs, and a token without its scheme. */
export function partsOf(value: string): string[] {
  const parts = value
    .split("\n")
    .map((line) => line.trim())
    .flatMap((line) => [
      // A slash at the end still has to separate a path from the ID that follows.
      line.replace(/^(Bearer|Basic) +|\/$/gi, ""),
      ...partsOfUrl(line),
      ...[...line.matchAll(PAIR)].map(([, a, b, c]) => a ?? b ?? c ?? ""),
    ]);
  const decoded = parts.map((part) => orElse(() => decodeURIComponent(part), part));
  return [...new Set([...parts, ...decoded])].filter((part) => part !== "");
}
