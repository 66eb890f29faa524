#!/usr/bin/env bash
# Usage: check-arm64.sh FOLDER 6.1|6.12 [NAME...]
#
# Boots that version of Linux on the machine that make-arm64.sh has made in FOLDER. It runs programs.ts and the
# trials of trials.sh, or the named ones, as an ordinary user under Docker's default seccomp profile. First run
# `npm run agent`, and any trial with `--real --kafka 4.4`, which downloads the jars. This needs root, cpio and
# qemu-system-arm. CPU names the emulated processor, and LIMIT is a timeout in seconds.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
repository=$here/../..
folder=$(cd "$1" && pwd) linux=$folder/linux-$2
shift 2
names=${*:-programs python postgres redis java kafka}
payload=$folder/payload jars=${XDG_CACHE_HOME:-$HOME/.cache}/kafka-trial/kafka-4.4.0/jars
compile=(aarch64-linux-gnu-gcc -D_GNU_SOURCE -Wall -Wextra -Werror -pthread)

cd "$repository"
"$here/make-project.sh" "$payload/project"
mkdir -p "$payload"/{tool,programs,project/python/.venv/bin}
rm -rf "$payload/tool/dist"
cp -a package.json bin dist scenarios claims "$payload/tool"
[ -d "$payload/tool/node_modules" ] ||
  npm ls --omit=dev --all --parseable | grep -o 'node_modules/.*' | xargs cp -a --parents -t "$payload/tool"
cp -a "$jars" "$payload"
ln -sf /usr/bin/python3 "$payload/project/python/.venv/bin/python"
for source in extensions/runtime/native/testing/{machine,linux/*}.c "$here/confine.c"; do
  program=$payload/programs/$(basename "$source" .c)
  [ "$program" -nt "$source" ] || "${compile[@]}" -o "$program" "$source"
done
npx --no -- esbuild "$here/programs.ts" --bundle --platform=node --format=esm --log-level=error \
  --banner:js='import { createRequire as own } from "node:module"; const require = own(import.meta.url);' \
  --outdir="$payload/tool/dist"
[ -f "$payload/filter" ] || "$here/docker-filter.py" arm64 "$payload/filter"

# Maven would take too long in the emulator.
cd "$payload/project/java"
libraries=$(cd "$jars" && printf '/payload/jars/%s:' kafka-clients-*.jar slf4j-api-*.jar)
[ -d classes ] || javac -cp "$jars/*" -d classes src/main/java/orders/*.java
[ -f service.args ] || echo "-cp ${libraries}classes orders.Service" >service.args
sed -i 's#module: ./java,#module: ./java/service.args,#' ../java.yaml

cat >"$payload/run" <<END
export HOME=/home/tester PATH=/usr/local/bin:/usr/bin:/bin NO_COLOR=1 TRIAL='node /payload/tool/bin/trial.js'
mkdir -p ~/.cache/kafka-trial/kafka-4.4.0
ln -sfn /payload/jars ~/.cache/kafka-trial/kafka-4.4.0/jars
uname -srm
failed=0
for name in $names; do
  case \$name in
  programs) cd /payload/programs && node /payload/tool/dist/programs.js ;;
  *) cd /payload/project && bash trials.sh \$name ;;
  esac || failed=1
done
exit \$failed
END
cd "$folder"
chown -R 1000:1000 "$payload"
rm -rf payload.img initial
mke2fs -q -t ext4 -O ^has_journal -d "$payload" payload.img 1G >/dev/null

mkdir -p initial/{root,modules}
cp root/bin/busybox initial
find "$linux" -regex '.*/virtio\(\|_ring\|_mmio\|_blk\)\.ko.*' -exec cp -t initial/modules {} +
find initial -name '*.xz' -exec unxz {} +
install /dev/stdin initial/init <<'END'
#!/busybox sh
/busybox mkdir -p /bin /dev
/busybox --install -s /bin
for name in virtio_ring virtio virtio_mmio virtio_blk; do [ ! -f /modules/$name.ko ] || insmod /modules/$name.ko; done
mount -t devtmpfs dev /dev
mount -t ext4 /dev/vdb /root
mount -t ext4 /dev/vda /root/payload
mount -t proc proc /root/proc
mount -t sysfs sys /root/sys
mount -t devtmpfs dev /root/dev
mkdir /root/dev/shm
mount -t tmpfs shm /root/dev/shm
mount -t tmpfs tmp /root/tmp
ulimit -n 65536
ifconfig lo 127.0.0.1
chroot /root /payload/programs/confine /payload/filter 1000 1000 /bin/bash /payload/run
echo "== exit code $?"
mount -o remount,ro /dev/vdb /root
sync
poweroff -f
END
(cd initial && find . | cpio --quiet -o -H newc) >initial.cpio

# The guest's clock counts instructions. In real time, the emulator would trip the watchdogs.
timeout --foreground "${LIMIT:-7200}" qemu-system-aarch64 -machine virt -cpu "${CPU:-neoverse-n1}" -smp 1 -icount shift=0 -m 6G -nographic -no-reboot -nic none \
  -kernel "$linux"/boot/vmlinuz-* -initrd initial.cpio -append 'console=ttyAMA0 quiet panic=-1 mitigations=off' \
  -drive if=none,id=root,format=raw,cache=unsafe,file=disk.img -device virtio-blk-device,drive=root \
  -drive if=none,id=payload,format=raw,cache=unsafe,file=payload.img -device virtio-blk-device,drive=payload \
  </dev/null | tee console.log
grep -q '^== exit code 0' console.log
