/** A longer fetch timeout does not make a fetch of metadata outlast its request. */
import { expect, test } from "vitest";
import { brokerConfig } from "../config.ts";
import { metadataFetchWaitMs } from "./fetch-wait.ts";

test.each([
  [2_000, 2_000, 500],
  [4_000, 1_000, 500],
  [500, 500, 125],
  [1_000, 250, 125],
  // These requests expire in Kafka too.
  [2_000, 400, 500],
])("timeouts of %i ms for fetches and %i ms for requests give %i ms", (fetch, request, wait) => {
  const config = brokerConfig({
    "controller.quorum.fetch.timeout.ms": fetch,
    "controller.quorum.request.timeout.ms": request,
  });
  expect(metadataFetchWaitMs(config)).toBe(wait);
});
