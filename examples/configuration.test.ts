import { expectTrial } from "kafka-trial/testing";
import { test } from "vitest";

test("min.insync.replicas=2 with clean elections keeps every acknowledged record", () => {
  expectTrial("jepsen-2013-safe", { seeds: 3 }).toHold();
}, 60_000);

test("min.insync.replicas=1 with unclean elections loses acknowledged records", () => {
  expectTrial("jepsen-2013", { seeds: 3 }).toBeOutside("unclean-election");
}, 60_000);
