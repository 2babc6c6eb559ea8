{{- $reserved := `^(zookeeper\.)?(server\..*|data(Log)?Dir|dynamicConfigFile|reconfigEnabled|admin\.(enableServer|serverAddress|serverPort|forceHttps|needClientAuth))$` }}
{{- range keys .Values.config }}
{{- if regexMatch $reserved . }}
{{- fail (printf "Cannot set config.%s: the members, disks or probes of the chart depend on this key. Remove it." .) }}
{{- end }}
{{- end }}

{{- if not (include "meerkat.clientPorts" .) }}
{{- fail "Cannot serve clients: set config.clientPort or config.secureClientPort." }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "meerkat.name" .) }}
{{- $before := int (dig "metadata" "annotations" "meerkat/members" .spec.replicas .) }}
{{- $after := int $.Values.replicaCount }}
{{- if gt (max (sub $after $before) (sub $before $after)) 1 }}
{{- fail (printf "Cannot change replicaCount from %d to %d: old and new members could form separate quorums and lose writes. Change it by one, and wait for the rollout." $before $after) }}
{{- end }}
{{- end }}
