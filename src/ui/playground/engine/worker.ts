/**
 * The playground's engine in a web worker. It keeps several clusters side by side and returns what
 * is new in one of them.
 */
import { Live } from "./live.ts";
import type { Answer, Ask } from "./tape.ts";

const clusters = new Map<number, { live: Live; reported: number }>();

export function answer({ id, lane, scene, actions, until, next, known }: Ask): Answer {
  let cluster = clusters.get(lane);
  const continues = cluster?.live.canContinue(scene, actions) === true;
  let error: string | null = null;
  try {
    if (!continues) {
      clusters.delete(lane);
      cluster = { live: new Live(scene), reported: 0 };
      clusters.set(lane, cluster);
    }
    cluster?.live.play(actions, until, next);
  } catch (problem) {
    error = problem instanceof Error ? problem.message : String(problem);
  }
  if (cluster === undefined) return { id, anew: false, reel: null, reported: 0, error };
  const anew = !continues || known !== cluster.reported;
  cluster.reported++;
  return { id, anew, reel: cluster.live.reel(anew), reported: cluster.reported, error };
}

interface WorkerScope {
  onmessage: ((event: { readonly data: Ask }) => void) | null;
  postMessage(message: Answer): void;
}

const scope = globalThis as unknown as WorkerScope;
scope.onmessage = ({ data }) => scope.postMessage(answer(data));
