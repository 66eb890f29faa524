/** The engine in a web worker: keeps universes side by side, and answers with what is new in one of them. */
import { Live } from "./live.ts";
import type { Answer, Ask } from "./tape.ts";

const universes = new Map<number, { live: Live; reported: number }>();

export function answer({ id, lane, scene, actions, until, next, known }: Ask): Answer {
  let universe = universes.get(lane);
  const goesOn = universe?.live.canGoOn(scene, actions) === true;
  let error: string | null = null;
  try {
    if (!goesOn) {
      universes.delete(lane);
      universe = { live: new Live(scene), reported: 0 };
      universes.set(lane, universe);
    }
    universe?.live.play(actions, until, next);
  } catch (problem) {
    error = problem instanceof Error ? problem.message : String(problem);
  }
  if (universe === undefined) return { id, anew: false, reel: null, reported: 0, error };
  const anew = !goesOn || known !== universe.reported;
  universe.reported++;
  return { id, anew, reel: universe.live.reel(anew), reported: universe.reported, error };
}

interface WorkerScope {
  onmessage: ((event: { readonly data: Ask }) => void) | null;
  postMessage(message: Answer): void;
}

const scope = globalThis as unknown as WorkerScope;
scope.onmessage = ({ data }) => scope.postMessage(answer(data));
