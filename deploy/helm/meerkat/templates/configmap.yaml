apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "meerkat.name" . }}
  labels: {{ include "meerkat.labels" . }}
data:
  zoo.cfg: |
    {{- include "meerkat.zooCfg" . | nindent 4 }}
  # The id of a member is the number of its pod plus one.
  start.sh: |
    export ZOO_MY_ID=$((${HOSTNAME##*-} + 1))
    exec /docker-entrypoint.sh zkServer.sh start-foreground
  # Waits up to a minute until the other members are a quorum without this one.
  before-stop.sh: |
    until curl -fsS --max-time 10 http://127.0.0.1:8080/health/safe-to-stop; do
      ((SECONDS < 60)) || exit 1
      sleep 1
    done
