/** One response covers all partitions of a Produce request, so any of them can hold up the others. */
import { getOrCreate } from "../../../util/maps.ts";
import type { PastState } from "../outages/past-state.ts";
import { firstExplained, through, type WaitChain, wait } from "../outages/wait-for.ts";
import type { Exchange } from "../traffic/connection-log.ts";
import { partitionsIn } from "../traffic/frames.ts";
import { deposition } from "./leadership.ts";
import { uncommitted } from "./replication.ts";

type Request = NonNullable<Exchange["request"]>;

interface Obstacle {
  readonly partition: string;
  readonly chain: WaitChain;
}

/**
 * The main obstacle of each request, by broker and state. Every partition of a request asks for it, and
 * without this the cost would grow with the square of their number.
 */
const OBSTACLES = new WeakMap<PastState["recorded"], Map<Request, Map<string, Obstacle | null>>>();

/** Returns what kept `broker` from responding, in a partition of the request other than `own`. */
export function heldForOthers(
  state: PastState,
  request: Request,
  broker: string,
  own: string,
): WaitChain | null {
  const ofTrial = OBSTACLES.get(state.recorded) ?? new Map();
  OBSTACLES.set(state.recorded, ofTrial);
  const ofRequest: Map<string, Obstacle | null> = getOrCreate(ofTrial, request, () => new Map());
  const key = `${broker} ${state.key}`;
  if (!ofRequest.has(key)) ofRequest.set(key, obstacleIn(state, partitionsIn(request), broker));
  const main = ofRequest.get(key);
  if (main?.partition !== own) return main?.chain ?? null;
  const others = partitionsIn(request).filter((partition) => partition !== own);
  return obstacleIn(state, others, broker)?.chain ?? null;
}

function obstacleIn(
  state: PastState,
  partitions: readonly string[],
  broker: string,
): Obstacle | null {
  const partitionOf = new Map<WaitChain | null, string>();
  function* chains(): Generator<WaitChain | null> {
    for (const partition of partitions) {
      const step = wait("broker", [broker], `held the same request for ${partition}`);
      const chain = through(
        [step],
        deposition(state, partition, broker) ?? uncommitted(state, partition),
      );
      partitionOf.set(chain, partition);
      yield chain;
    }
  }
  const chain = firstExplained(chains());
  return chain && { chain, partition: partitionOf.get(chain) as string };
}
