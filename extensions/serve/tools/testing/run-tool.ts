/** Runs one of our tools from a test. */
import { TOOLS } from "../index.ts";

export interface ToolOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface Attended {
  /** Called with output as it is printed. */
  readonly out?: (text: string) => void;
  /** Simulates Ctrl-C. */
  readonly signal?: AbortSignal;
}

/** Runs a tool with the given lines as standard input. */
export async function runTool(
  name: string,
  words: readonly string[],
  cwd: string,
  input: readonly string[] = [],
  attended: Attended = {},
): Promise<ToolOutput> {
  const tool = TOOLS.find((one) => one.name === name);
  if (tool === undefined) throw new Error(`no tool ${name}`);
  let out = "";
  let err = "";
  const code = await tool.run(words, {
    out: (text) => {
      out += text;
      attended.out?.(text);
    },
    err: (text) => {
      err += text;
    },
    async *lines() {
      yield* input;
    },
    prompts: false,
    cwd,
    onInterrupt(listener) {
      attended.signal?.addEventListener("abort", listener, { once: true });
      return () => attended.signal?.removeEventListener("abort", listener);
    },
  });
  return { code, out, err };
}
