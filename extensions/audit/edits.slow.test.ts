/** Tests that an edit, made where the audit says, changes what the audit reads. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { sized } from "../../src/util/testing/samples.ts";
import { applyChanges, CHANGES } from "./changes.ts";
import { plainSystems } from "./testing/generated.ts";
import { systemIn } from "./testing/memory-disk.ts";
import { CLUSTER_WRITERS } from "./testing/writers.ts";

/** Adds a setting to a file as a user would, who does not check what the file is for. */
const ADD = {
  compose({ services }, key, value) {
    for (const one of Object.values(services))
      one.environment = { ...one.environment, [key]: value };
  },
  kubernetes: ({ spec }, name, value) => spec.template.spec.containers[0].env.push({ name, value }),
  ansible: ({ all }, key, value, section) => {
    all.vars[section] = { ...all.vars[section], [key]: value };
  },
  strimzi: ({ spec }, key, value) => {
    spec.kafka.config = { ...spec.kafka.config, [key]: value };
  },
  helm: (values, key, value, section) => {
    values[section] = `${values[section] ?? ""}\n${key}=${value}`;
  },
};

function followed(format, text, { setting, value }, place) {
  const { line, lines = [line], spelling = setting, section } = place;
  if (line === null && format === "properties") return `${text}${spelling}=${value}\n`;
  if (line === null) {
    const document = parse(text);
    ADD[format](document, spelling, `${value}`, section);
    return stringify(document);
  }
  const rows = text.split("\n");
  for (const number of lines) {
    // A pod's variable has its value on the next line.
    const i = rows[number - 1].includes("- name:") ? number : number - 1;
    rows[i] = rows[i].replace(/\w+(?="?$)/, value);
  }
  return rows.join("\n");
}

const withoutSettings = (text) =>
  text.replace(/^.*(insync|unclean|offsets.topic).*\n( +value: .*\n)?/gim, "");

const smallest = (plain) => ({
  ...plain,
  quorum: 1,
  offsetsFactor: 1,
  brokers: plain.brokers.slice(0, 1),
});

function check(format, files) {
  const system = systemIn(files, ["."]);
  for (const edit of applyChanges(system, CHANGES).edits.filter((one) => one.owner === "cluster")) {
    const { setting, value } = edit;
    const places = [edit, ...(edit.alsoIn ?? [])];
    const after = (some) => {
      const edited = { ...files };
      for (const one of some) edited[one.file] = followed(format, edited[one.file], edit, one);
      return systemIn(edited, ["."]);
    };
    if (setting === "storage") {
      for (const { file } of places) expect(files[file]).toContain("kafka");
    } else if (setting.includes(".") && !/factor$/.test(setting)) {
      expect(after(places).config[setting], setting).toBe(value);
    } else if (/factor$/.test(setting)) {
      // Three replicas need the brokers of another edit, so this one writes a factor that always fits.
      edit.value = Math.min(2, system.brokers.length);
      expect(after(places).config[setting], setting).toBe(edit.value);
    } else if (setting !== "racks") {
      const rowOf = ({ file, line }) => files[file].split("\n")[line - 1];
      const stated = places.filter(({ line }) => line !== null);
      const counts = stated.filter((one) => /replica(s|Count): \d+$/.test(rowOf(one)));
      for (const one of stated.filter((place) => !counts.includes(place)))
        expect(rowOf(one)).toMatch(/voters|roles|zookeeper.connect/i);
      if (counts.length === 0) continue;
      const { brokers, quorum, notes } = after(counts);
      expect(setting === "brokers" ? brokers.length : quorum.size).toBeGreaterThanOrEqual(value);
      expect(notes.map(({ warning }) => warning).join()).not.toMatch(/have the ID|an ensemble/);
    }
  }
}

test.each(Object.entries(CLUSTER_WRITERS))("an edit to %s takes effect", (format, write) => {
  const forms = fc
    .tuple(plainSystems(1), fc.boolean(), fc.boolean())
    .map(([plain, isSmall, isBare]) => [write(isSmall ? smallest(plain) : plain), isBare])
    .filter(([files]) => files !== null)
    .map(([files, isBare]) =>
      Object.fromEntries(
        Object.entries(files).map(([file, text]) => [file, isBare ? withoutSettings(text) : text]),
      ),
    );
  fc.assert(
    fc.property(forms, (files) => check(format, files)),
    { numRuns: sized(12, 100), endOnFailure: true },
  );
});
