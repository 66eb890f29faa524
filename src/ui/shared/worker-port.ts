/**
 * Runs an embedded script in a worker to keep the page responsive. Falls back to the main thread if
 * the browser blocks workers on file URLs.
 */
import { readEmbedded } from "./embedded.ts";

export interface Port<Question> {
  post(question: Question): void;
}

/** Returns null if the page has no script with that ID. */
export async function connectWorker<Question, Answer>(
  id: string,
  hear: (answer: Answer) => void,
): Promise<Port<Question> | null> {
  const script = await readEmbedded(id);
  if (script === null) return null;
  try {
    const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
    const worker = new Worker(url);
    worker.onmessage = ({ data }: MessageEvent<Answer>) => hear(data);
    return { post: (question) => worker.postMessage(question) };
  } catch {
    const scope: { onmessage?: (event: { data: Question }) => void; postMessage: typeof hear } = {
      postMessage: hear,
    };
    new Function("globalThis", script)(scope);
    return { post: (question) => setTimeout(() => scope.onmessage?.({ data: question }), 20) };
  }
}
