{{/* Each content has a ConfigMap of its own, so a pod keeps its files until the rollout reaches it. */}}
{{- define "meerkat.filesName" -}}
{{ include "meerkat.name" . }}-{{ include "meerkat.files" . | sha256sum | trunc 10 }}
{{- end -}}

{{/* The files in /conf, as YAML. */}}
{{- define "meerkat.files" -}}
{{- $scheme := include "meerkat.adminScheme" . -}}
{{- /* The certificate need not name the loopback address, and the requests carry no secret. */ -}}
{{- $askMember := print "curl -fsS --noproxy '*' --max-time 10 " (ternary "--insecure " "" (eq $scheme "https")) $scheme "://127.0.0.1:8080" -}}
zoo.cfg: |
  {{- include "meerkat.zooCfg" . | nindent 2 }}
# The id of a member is the number of its pod plus the first id of its StatefulSet.
start.sh: |
  export ZOO_MY_ID=$((${HOSTNAME##*-} + ${1:-1}))
  exec /docker-entrypoint.sh {{ if .Values.stopped }}sleep infinity{{ else }}zkServer.sh start-foreground{{ end }}
# Waits up to three minutes for the permit to stop.
# A member that is down or not ready for ten seconds is in no quorum, and stops without the permit.
# So does one whose service has been deleted for as long: no other member returns after helm uninstall.
before-stop.sh: |
  served=$SECONDS
  service=$(hostname -d)
  # Opening a UDP socket looks the name up, and sends nothing. A failing name server gives another error.
  is_deleted() { [[ $service && $(timeout 2 bash -c ": </dev/udp/$service./1" 2>&1) == *'service not known'* ]]; }
  until {{ $askMember }}/health/safe-to-stop && {
    answer=$({{ $askMember }}/api/v1/cluster/restart-permit -H 'Content-Type: application/json' -d '{}')
    [[ $answer == *'"safe":true'* ]]
  }; do
    {{ $askMember }}/health/ready &>/dev/null
    # With 28, curl has had no answer in time. The member may be busy, and still in the quorum.
    (($? == 0 || $? == 28)) && ! is_deleted && served=$SECONDS
    ((SECONDS - served < 10)) || exit 0
    ((SECONDS < 180)) || exit 1
    sleep 1
  done
{{- if not (include "meerkat.plainPort" .) }}
# Commands in a pod use the certificate of its member, which need not name localhost.
client.properties: |
  zookeeper.client.secure=true
  zookeeper.ssl.hostnameVerification=false
  {{- range regexFindAll `(?m)^(zookeeper\.)?ssl\.(key|trust)Store\..*$` (include "meerkat.zooCfg" .) -1 }}
  zookeeper.{{ trimPrefix "zookeeper." . }}
  {{- end }}
{{- end }}
{{- end -}}
