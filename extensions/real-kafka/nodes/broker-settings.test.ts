import { expect, it } from "vitest";
import { brokerConfig } from "../../../src/model/kafka/config.ts";
import { smallSegments, topicSettings } from "./broker-settings.ts";

const config = brokerConfig({ "log.segment.bytes": 600 });
const minIsr = { name: "min.insync.replicas", value: "2" };

it("sets a segment size that Kafka 4 rejects as a broker setting on each topic instead", () => {
  const segments = smallSegments("4.4.0", config);
  expect(segments).toBe(600);
  expect(topicSettings([minIsr], "4.4.0", segments)).toEqual([
    minIsr,
    { name: "internal.segment.bytes", value: "600" },
  ]);
  const own = { name: "segment.bytes", value: "5000" };
  expect(topicSettings([own], "4.4.0", segments)).toEqual([
    { name: "internal.segment.bytes", value: "5000" },
  ]);
});

it("uses the public topic setting on Kafka 4.0, which has no internal one", () => {
  expect(topicSettings([], "4.0.0", 600)).toEqual([{ name: "segment.bytes", value: "600" }]);
});

it("leaves the settings unchanged for Kafka 3.9", () => {
  expect(smallSegments("3.9.2", config)).toBeNull();
  expect(topicSettings([minIsr], "3.9.2", null)).toEqual([minIsr]);
});
