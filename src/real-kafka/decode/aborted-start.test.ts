import { expect, test } from "vitest";
import { watchAbortedStarts } from "./aborted-start.ts";

const FAILED = "ERROR KafkaServer [KafkaServer id=3] Fatal error during KafkaServer startup.";
const ACCEPTOR = [
  'ERROR DataPlaneAcceptor Cannot invoke "close()" because "kafka.network.Acceptor.serverChannel()" is null',
  "java.lang.NullPointerException: Cannot invoke",
];
const EXIT = ["ERROR Kafka$ Exiting Kafka", "java.lang.NullPointerException: another one"];

test("only the acceptor's error during the shutdown after a failed start is recognized", () => {
  const log = [...ACCEPTOR, FAILED, ...ACCEPTOR, ...EXIT, ...ACCEPTOR];
  const isOfAbortedStart = watchAbortedStarts();
  expect(log.flatMap((line, i) => (isOfAbortedStart(line) ? [i] : []))).toEqual([3, 4]);
});
