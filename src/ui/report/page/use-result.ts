/** Hooks for what the page's simulator computes in the background. */
import { useEffect, useState } from "preact/hooks";
import type { Recording } from "../recording/format.ts";
import type { Changes } from "./changes.ts";
import { simulate } from "./simulator-client.ts";

/** Both fields are absent while the result is being computed, and if none is wanted. */
export interface Result<Value> {
  readonly value?: Value;
  readonly error?: string;
}

/** Computes the result for each new `key` other than null. It never returns that of another key. */
export function useResult<Value>(key: string | null, compute: () => Promise<Value>): Result<Value> {
  const [result, setResult] = useState<Result<Value> & { readonly key?: string }>({});
  useEffect(() => {
    if (key === null) return;
    let isWanted = true;
    compute().then(
      (value) => isWanted && setResult({ key, value }),
      (error: Error) => isWanted && setResult({ key, error: error.message }),
    );
    return () => {
      isWanted = false;
    };
  }, [key]);
  return result.key === key ? result : {};
}

export function useRerun(original: Recording, changes: Changes | null): Result<Recording> {
  return useResult(changes && JSON.stringify(changes), () =>
    simulate(original, changes as Changes),
  );
}
