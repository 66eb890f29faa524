/** The files that describe a program's machine. They are on its disk, and are the same on every host. */

import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { foldersAbove } from "../../../src/campaign/files/paths.ts";

export const HOME = "/machine";
export const TEMPORARY = `${HOME}/tmp`;

const SHARED_MEMORY = "/dev/shm";
const LINKS = {
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
};

const processor = (number: number): string =>
  `processor\t: ${number}\nmodel name\t: Simulated\ncpu MHz\t\t: 1000.000\n\n`;
const noLoad = (name: string): string => `${name}${" 0".repeat(10)}\n`;
const memory = (name: string): string => `${name}: 4194304 kB\n`;

export interface Names {
  readonly name: string;
  /** An IPv4 address. */
  readonly address: string;
  /** The addresses of the machines that may connect to this one, by name. */
  readonly hosts?: ReadonlyMap<string, string> | undefined;
}

function filesOf({ name, address, hosts }: Names): { readonly [path: string]: string } {
  const known = new Map([["localhost", "127.0.0.1"], [name, address], ...(hosts ?? [])]);
  return {
    // The kernel's DNS server resolves all other names.
    "/etc/hosts": [...known].map(([host, at]) => `${at} ${host}\n`).join(""),
    "/etc/hostname": `${name}\n`,
    "/etc/resolv.conf": "nameserver 10.255.255.53\n",
    "/etc/nsswitch.conf": "hosts: files dns\npasswd: files\ngroup: files\n",
    "/etc/passwd": `root:x:0:0::/root:/bin/sh\napp:x:1000:1000::${HOME}:/bin/sh\n`,
    "/etc/group": "root:x:0:\napp:x:1000:\n",
    "/proc/cpuinfo": processor(0) + processor(1),
    "/proc/loadavg": "0.00 0.00 0.00 1/1 100\n",
    "/proc/meminfo": ["MemTotal", "MemFree", "MemAvailable"].map(memory).join(""),
    "/proc/stat": `${["cpu ", "cpu0", "cpu1"].map(noLoad).join("")}btime 1767224600\n`,
    "/sys/devices/system/cpu/online": "0-1\n",
    "/sys/devices/system/cpu/possible": "0-1\n",
  };
}

/** Prepares the disk at `root` for a start of its machine. A disk that is new also gets the files. */
export function prepareDisk(root: string, names: Names): void {
  const isNew = mkdirSync(join(root, TEMPORARY), { recursive: true }) !== undefined;
  rmSync(join(root, SHARED_MEMORY), { recursive: true, force: true });
  mkdirSync(join(root, SHARED_MEMORY), { recursive: true });
  chmodSync(join(root, SHARED_MEMORY), 0o755);
  if (!isNew) return;
  // kernel/tree.c keeps hard links here.
  mkdirSync(join(root, "dev/copies"));
  for (const [path, target] of Object.entries(LINKS)) symlinkSync(target, join(root, path));
  const files = filesOf(names);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true, mode: 0o755 });
    writeFileSync(join(root, path), text);
    chmodSync(join(root, path), 0o644);
  }
  // The user's umask must not show.
  const folders = [
    TEMPORARY,
    ...[TEMPORARY, SHARED_MEMORY, ...Object.keys(files)].flatMap(foldersAbove),
  ];
  for (const folder of new Set(folders)) chmodSync(join(root, folder), 0o755);
}
