/**
 * Keeps JVM images in the user's cache folder.
 *
 * An image is built in a folder of its own and then renamed, so no reader sees half of one. A command
 * that finds another one building the same image waits for it. If both start at the same moment, both
 * build it, which is harmless because the results behave identically.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isIntact } from "../cache-folder.ts";
import { guardedFolder } from "../temporary-folder.ts";
import { entryOf, markUsed, publish } from "./cache.ts";
import {
  identityOf,
  imageIn,
  NoImage,
  problemOf,
  saveImage,
  testImageSupport,
  type WarmUp,
} from "./image.ts";
import { installation } from "./installation.ts";
import { IMAGE_FILE, type JvmImage } from "./process.ts";

/** Room for about eight images of Kafka. */
const SIZE_LIMIT = 2e9;
const SMALL_SIZE_LIMIT = 5e8;
const UNUSED_LIMIT_MS = 30 * 24 * 3_600_000;
/** Every trial marks its image as used, so an image that is older than this has no running campaign. */
const IN_USE_MS = 600_000;

const PARTIAL = ".partial-";
/** A builder touches its folder at this interval, and is presumed dead after a much longer silence. */
const HEARTBEAT_MS = 1_000;
const ABANDONED_MS = 120_000;
const POLL_MS = HEARTBEAT_MS / 4;
/** Stands in for the image of a warm-up that cannot succeed, so that it is not repeated. */
const FAILURE_FILE = "failure.txt";

export interface ImageReporter {
  /** Prints one line. */
  say(text: string): void;
  /** Called while the warm-up runs, with a rising number that ends at 100. */
  progress(percent: number): void;
}

/** Returns the warm-up's image, and builds it if it is missing or stale. Throws NoImage. */
export async function cachedImage(warmUp: WarmUp, reporter: ImageReporter): Promise<JvmImage> {
  const image = placeOf("images", warmUp, reporter);
  while (isBeingBuilt(image.folder)) await setTimeout(POLL_MS);
  return provide(image, warmUp, reporter);
}

/**
 * Like `cachedImage`, for a warm-up of a few seconds. It blocks while another command builds the image. These
 * images have their own size limit, so that they never evict one that takes minutes to build.
 */
export function cachedSmallImage(warmUp: WarmUp, reporter: ImageReporter): JvmImage {
  const image = placeOf("small-images", warmUp, reporter);
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (isBeingBuilt(image.folder)) Atomics.wait(never, 0, 0, POLL_MS);
  return provide(image, warmUp, reporter, SMALL_SIZE_LIMIT);
}

function placeOf(kind: string, warmUp: WarmUp, reporter: ImageReporter): JvmImage {
  const image = imageIn(entryOf(kind, [installation().library, ...identityOf(warmUp)]));
  if (isBeingBuilt(image.folder))
    reporter.say("waiting for another command that is building the image");
  return image;
}

function provide(
  image: JvmImage,
  warmUp: WarmUp,
  reporter: ImageReporter,
  sizeLimit = SIZE_LIMIT,
): JvmImage {
  const { folder } = image;
  if (markUsed(folder)) {
    const failure = join(folder, FAILURE_FILE);
    if (existsSync(failure)) throw new NoImage(readFileSync(failure, "utf8"), true);
    const problem = problemOf(image) ?? (isIntact(folder) ? null : "the image is damaged");
    if (problem === null) return image;
    reporter.say(`${problem}; rebuilding it`);
    rmSync(folder, { recursive: true, force: true });
  }
  build(image, warmUp, reporter);
  evictImages(dirname(folder), sizeLimit);
  return image;
}

function build(image: JvmImage, warmUp: WarmUp, reporter: ImageReporter): void {
  mkdirSync(dirname(image.folder), { recursive: true });
  const partial = guardedFolder(`${image.folder}${PARTIAL}`);
  const building = { ...image, folder: partial.path };
  let beatAt = 0;
  try {
    testImageSupport(building);
    saveImage(building, warmUp, (percent) => {
      if (performance.now() - beatAt < HEARTBEAT_MS) return;
      beatAt = performance.now();
      markUsed(partial.path);
      reporter.progress(Math.min(percent, 99));
    });
    publish(partial.path, image.folder);
  } catch (error) {
    if (error instanceof NoImage && error.isPermanent) {
      for (const name of readdirSync(partial.path)) {
        rmSync(join(partial.path, name), { recursive: true });
      }
      writeFileSync(join(partial.path, FAILURE_FILE), error.message);
      publish(partial.path, image.folder);
    }
    throw error;
  } finally {
    partial.remove();
    if (beatAt > 0) reporter.progress(100);
  }
}

function isBeingBuilt(folder: string): boolean {
  const prefix = `${basename(folder)}${PARTIAL}`;
  return (
    !existsSync(folder) &&
    entriesIn(dirname(folder)).some(
      ({ path, idleMs }) => basename(path).startsWith(prefix) && idleMs < ABANDONED_MS,
    )
  );
}

/**
 * Removes abandoned builds, images that have not been used for a month, and the least recently used
 * images beyond the size limit. An image that is in use stays.
 */
export function evictImages(images: string, sizeLimit = SIZE_LIMIT): void {
  let size = 0;
  for (const { path, idleMs } of entriesIn(images).sort((a, b) => a.idleMs - b.idleMs)) {
    size += statSync(join(path, IMAGE_FILE), { throwIfNoEntry: false })?.size ?? 0;
    const isPartial = basename(path).includes(PARTIAL);
    const isUnwanted = isPartial || size > sizeLimit || idleMs > UNUSED_LIMIT_MS;
    if (isUnwanted && idleMs > IN_USE_MS) rmSync(path, { recursive: true, force: true });
  }
}

function entriesIn(folder: string): { readonly path: string; readonly idleMs: number }[] {
  return (existsSync(folder) ? readdirSync(folder) : []).flatMap((name) => {
    const path = join(folder, name);
    const found = statSync(path, { throwIfNoEntry: false });
    return found === undefined ? [] : [{ path, idleMs: Date.now() - found.mtimeMs }];
  });
}
