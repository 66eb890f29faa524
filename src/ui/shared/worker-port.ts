/**
 * Runs a script that the page carries in a worker, so that the page stays alive meanwhile. Where a browser
 * refuses workers for files from disk, it runs in the page.
 */
import { readEmbedded } from "./embedded.ts";

export interface Port<Question> {
  post(question: Question): void;
}

/** null: the page carries no script of that name. */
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
