# A test session using kcat. Arguments: bootstrap servers, topic, record count. -E is needed because
# a dead first bootstrap server can fail before the others are added, which counts as "all brokers
# down".
set -eu
echo "version $(kcat -V | sed -n 's/.*Version \([0-9.]*\).*/\1/p')"
number=0
while [ "$number" -lt "$3" ]; do
  echo "k:$number" | kcat -E -P -b "$1" -t "$2" -K : -H h=1 2>/dev/null
  echo "sent $number"
  number=$((number + 1))
done
kcat -E -b "$1" -G "$2-readers" -X auto.offset.reset=earliest -c "$3" -f 'read %s\n' "$2"
