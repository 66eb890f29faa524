/**
 * Lists the classes that a service probably loads once it has reached its database and brokers. The
 * training run for a class archive has neither, so it stops before them.
 */
import { readFileSync, statSync } from "node:fs";

/** Packages of Kafka clients, database drivers and the frameworks on top of them. */
export const CLIENT_PACKAGES = [
  ...["org/apache/kafka/", "org/springframework/kafka/", "org/springframework/messaging/"],
  ...["org/postgresql/", "com/mongodb/", "org/bson/", "redis/clients/", "io/lettuce/"],
  ...["com/zaxxer/hikari/", "org/hibernate/", "jakarta/persistence/", "org/flywaydb/"],
  ...["org/antlr/v4/runtime/", "net/bytebuddy/"],
  ...["data", "jdbc", "orm", "transaction", "dao"].map((one) => `org/springframework/${one}/`),
];
/** Large parts of those packages that few services use. */
const RARELY_USED = /\/shaded\/|JsonConverter|package-info/;

const END_OF_DIRECTORY = Buffer.from("PK\x05\x06", "latin1");
const DIRECTORY_ENTRY = 0x02014b50;

/**
 * Returns internal class names: those in the client packages, and the application's own. `loaded` lists
 * the classes of the training run in order.
 */
export function lateClasses(classPath: readonly string[], loaded: readonly string[]): string[] {
  const jars = classPath.map(classesIn);
  // The first class that was loaded from the class path is the main class.
  const onPath = new Set(jars.flat());
  const main = loaded.find((name) => onPath.has(name));
  const own = main?.slice(0, main.lastIndexOf("/") + 1);
  const isOwn = (name: string) =>
    own !== undefined && (own === "" ? !name.includes("/") : name.startsWith(own));
  const isClient = (name: string) => CLIENT_PACKAGES.some((prefix) => name.startsWith(prefix));
  const known = new Set(loaded);
  return [...onPath]
    .filter(
      (name) => !known.has(name) && !RARELY_USED.test(name) && (isOwn(name) || isClient(name)),
    )
    .sort();
}

/** Reads a jar's central directory. Returns nothing for a folder or a file in another format. */
function classesIn(path: string): string[] {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return [];
  const zip = readFileSync(path);
  const end = zip.lastIndexOf(END_OF_DIRECTORY);
  if (end < 0 || end + 16 > zip.length) return [];
  const names: string[] = [];
  // The directory's size locates it even if a launch script precedes the archive.
  let at = end - zip.readUInt32LE(end + 12);
  while (at >= 0 && at + 46 <= end && zip.readUInt32LE(at) === DIRECTORY_ENTRY) {
    const nameEnd = at + 46 + zip.readUInt16LE(at + 28);
    const name = zip.toString("utf8", at + 46, nameEnd);
    if (/^[\w$/]+\.class$/.test(name)) names.push(name.slice(0, -".class".length));
    at = nameEnd + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32);
  }
  return names;
}
