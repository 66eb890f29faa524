name: native-command
description: >-
  A shell script sends ApiVersions requests at random intervals while it is killed and paused.
  It needs no client library. It sends no record either, so the stored status is inconclusive.
duration: 10s
topics:
  - { name: orders }
producers:
  - { rate: 5 }
apps:
  - name: script
    command:
      - bash
      - -c
      - |
        broker=${KAFKA_BROKERS%%,*}
        exec 3<>"/dev/tcp/${broker%:*}/${broker#*:}" || exit 1
        while printf '\0\0\0\12\0\22\0\0\0\0\0\1\0\0' >&3; do
          read -r -N 10000 -t "0.$((RANDOM % 9 + 1))" <&3
        done
nemesis: { kinds: [kill, pause], clients: only }
