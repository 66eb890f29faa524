/** Connects a copy of Bitnami's chart in a folder with the files of values that lie elsewhere in it. */

import { baseName, folderOf, type NamedText } from "../contents.ts";
import { ordinalOf } from "../kubernetes/installations.ts";
import type { Disk } from "../sources.ts";

/** Returns the only one of `folders` that has such a copy. */
export function copiedChartOf(folders: readonly string[], disk: Disk): string | undefined {
  const copies = folders.filter((folder) => {
    const chart = disk.neighborsOf(`${folder}/values.yaml`).read("Chart.yaml") ?? "";
    return /^name: *["']?kafka["']?\s*$/m.test(chart) && chart.includes("bitnami");
  });
  return copies.length === 1 ? copies[0] : undefined;
}

/** True if the values lie beside a chart, or are installed with a pinned one. */
export function hasOwnChart(file: string, disk: Disk): boolean {
  const { installations = [] } = disk.context ?? {};
  return (
    disk.neighborsOf(file).list(".").includes("Chart.yaml") ||
    installations.some(
      ({ valueFiles, version }) => valueFiles.includes(file) && ordinalOf(version) !== undefined,
    )
  );
}

/**
 * Returns the files of each installation. The chart's own values are only defaults if there are others, and a
 * `values.yaml` outside the chart applies before the overlays beside it.
 */
export function overlaysOn(chart: string, files: readonly NamedText[]): NamedText[][] {
  const isBase = ({ file }: NamedText): boolean => /^values\.ya?ml$/.test(baseName(file));
  const baseIn = (folder: string): NamedText[] =>
    files.filter((one) => isBase(one) && folderOf(one.file) === folder);
  const defaults = baseIn(chart);
  const overlays = files.filter((one) => !defaults.includes(one));
  if (overlays.length === 0) return [defaults];
  return overlays.map((one) => [...new Set([...defaults, ...baseIn(folderOf(one.file)), one])]);
}
