#!/usr/bin/python3
"""Usage: docker-filter.py amd64|arm64 OUTPUT

Compiles Docker's default seccomp profile, for a user without capabilities. The profile comes from Debian's
package of Docker's sources, unless SECCOMP_PROFILE names another file. This needs python3-seccomp.
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import seccomp

ARCHITECTURES = {"amd64": seccomp.Arch.X86_64, "arm64": seccomp.Arch.AARCH64}


def read_profile() -> dict:
    if "SECCOMP_PROFILE" in os.environ:
        return json.loads(Path(os.environ["SECCOMP_PROFILE"]).read_text())
    with tempfile.TemporaryDirectory() as folder:
        fetch = "apt-get download -qq golang-github-docker-docker-dev 2>/dev/null && dpkg-deb --extract *.deb ."
        subprocess.run(fetch, shell=True, check=True, cwd=folder)
        return json.loads(next(Path(folder).glob("**/profiles/seccomp/default.json")).read_text())


def applies(rule: dict, architecture: str) -> bool:
    includes, excludes = rule.get("includes") or {}, rule.get("excludes") or {}
    fits = architecture in includes.get("arches", [architecture]) and architecture not in excludes.get("arches", [])
    return fits and not includes.get("caps")


def comparison(argument: dict) -> seccomp.Arg:
    operation = getattr(seccomp, argument["op"].removeprefix("SCMP_CMP_"))
    return seccomp.Arg(argument["index"], operation, argument["value"], argument.get("valueTwo", 0))


def main(architecture: str, output: str) -> None:
    profile = read_profile()
    rules = seccomp.SyscallFilter(seccomp.ERRNO(profile.get("defaultErrnoRet", 1)))
    rules.remove_arch(seccomp.Arch.NATIVE)
    rules.add_arch(ARCHITECTURES[architecture])
    for rule in profile["syscalls"]:
        if not applies(rule, architecture):
            continue
        action = seccomp.ALLOW if rule["action"] == "SCMP_ACT_ALLOW" else seccomp.ERRNO(rule.get("errnoRet", 1))
        for name in rule["names"]:
            # Docker also skips the names that libseccomp does not know.
            if seccomp.resolve_syscall(seccomp.Arch.NATIVE, name) != -1:
                rules.add_rule(action, name, *map(comparison, rule.get("args") or []))
    with open(output, "wb") as file:
        rules.export_bpf(file)


main(*sys.argv[1:])
