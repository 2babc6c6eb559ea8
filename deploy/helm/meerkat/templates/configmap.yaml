{{- $scheme := include "meerkat.adminScheme" . -}}
{{- /* The certificate need not name the loopback address, and the requests carry no secret. */ -}}
{{- $askMember := print "curl -fsS --max-time 10 " (ternary "--insecure " "" (eq $scheme "https")) $scheme "://127.0.0.1:8080" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
data:
  zoo.cfg: |
    {{- include "meerkat.zooCfg" . | nindent 4 }}
  # The id of a member is the number of its pod plus the first id of its StatefulSet.
  start.sh: |
    export ZOO_MY_ID=$((${HOSTNAME##*-} + ${1:-1}))
    exec /docker-entrypoint.sh zkServer.sh start-foreground
  # Waits up to three minutes for the permit to stop. An image of 0.4.0 answers only the probe.
  before-stop.sh: |
    until {{ $askMember }}/health/safe-to-stop && {
      answer=$({{ $askMember }}/api/v1/cluster/restart-permit -H 'Content-Type: application/json' -d '{}' 2>&1)
      [[ $answer == *'"safe":true'* || $answer == *'error: 40'[14]* ]]
    }; do
      ((SECONDS < 180)) || exit 1
      sleep 1
    done
  {{- if (.Values.backup).store }}
  # Never exits: a container that restarts makes its pod unready, and takes the member out of the
  # service. Each start joins again, since the volume or the values may be new.
  archiver.sh: |
    member=(/conf/zoo.cfg --key-file "$MEERKAT_KEY_FILE" --client-configuration "$MEERKAT_CLIENT_CONFIGURATION")
    join_store() {
      meerkat backup join "${member[@]}" && return
      [[ $HOSTNAME == *-0 ]] && meerkat backup init "${member[@]}"
    }
    while true; do
      # Until the member serves, its files may be missing or about to be replaced.
      echo 'Waiting until the member serves.'
      until {{ $askMember }}/health/ready &>/dev/null; do sleep 1; done
      join_store && meerkat backup run /conf/zoo.cfg "$@"
      sleep 10
    done
  {{- end }}
