/**
 * Differential subject for the KRaft controller: elections, ISRs, reassignments and broker
 * membership.
 */
import { brokerConfig } from "../../../../src/model/kafka/config.ts";
import type { Subject } from "../subject.ts";
import { ControllerModel } from "./model.ts";
import type { ControllerStep } from "./requests.ts";
import { drawControllerStep } from "./steps.ts";

export const CONTROLLER: Subject<ControllerStep, ControllerModel> = {
  name: "controller",
  classes: "ReplicationControlManager, ClusterControlManager, ConfigurationControlManager",
  main: "org.apache.kafka.controller.Controller",
  releases: { "4.4.0": "4.x", "3.9.2": "3.9" },
  setup: (random, release) => {
    if (release.startsWith("3.")) return { elr: false, clean: false };
    return { elr: random.chance(3, 4), clean: true };
  },
  open: ({ elr }, config, variant) => {
    const settings = { ...config, "eligible.leader.replicas.enable": elr === true };
    return new ControllerModel(brokerConfig(settings), variant);
  },
  draw: drawControllerStep,
};
