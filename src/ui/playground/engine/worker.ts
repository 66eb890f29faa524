/**
 * The playground's engine in a web worker. It keeps several clusters side by side and returns what
 * is new in one of them.
 */
import { ClusterError } from "../../../cluster/cluster.ts";
import { Live } from "./live.ts";
import type { Answer, Ask } from "./tape.ts";

const clusters = new Map<number, { live: Live; reported: number }>();
/** It counts across clusters, so that a replayed cluster is never taken for the one before it. */
let responses = 0;

export function answer({ id, lane, scene, actions, until, next, known }: Ask): Answer {
  let cluster = clusters.get(lane);
  const continues = cluster?.live.canContinue(scene, actions) === true;
  try {
    if (cluster === undefined || !continues) {
      cluster = undefined;
      cluster = { live: new Live(scene), reported: 0 };
      clusters.set(lane, cluster);
    }
    cluster.live.play(actions, until, next);
  } catch (error) {
    // A command that fails may have had some of its effects.
    clusters.delete(lane);
    const failure = {
      action: cluster?.live.executing ?? -1,
      message: error instanceof Error ? error.message : String(error),
      unknown: error instanceof ClusterError ? error.unknown : null,
    };
    return { id, anew: false, reel: null, reported: 0, failure };
  }
  const anew = !continues || known !== cluster.reported;
  cluster.reported = ++responses;
  return { id, anew, reel: cluster.live.reel(anew), reported: cluster.reported, failure: null };
}

interface WorkerScope {
  onmessage: ((event: { readonly data: Ask }) => void) | null;
  postMessage(message: Answer): void;
}

const scope = globalThis as unknown as WorkerScope;
scope.onmessage = ({ data }) => scope.postMessage(answer(data));
