{{- $reserved := `^(zookeeper\.)?(server\..*|data(Log)?Dir|dynamicConfigFile|reconfigEnabled|admin\.(enableServer|serverAddress|serverPort|needClientAuth))$` }}
{{- range keys .Values.config }}
{{- if regexMatch $reserved . }}
{{- fail (printf "Cannot set config.%s: the members, disks or probes of the chart depend on this key. Remove it." .) }}
{{- end }}
{{- end }}

{{- if not (include "meerkat.clientPorts" .) }}
{{- fail "Cannot serve clients: set config.clientPort or config.secureClientPort." }}
{{- end }}

{{- if and (.Values.observers).count (eq (int .Values.replicaCount) 1) }}
{{- fail "Cannot add observers to a standalone server. Set replicaCount to 3 or more, or observers.count to 0." }}
{{- end }}

{{- $name := include "meerkat.name" . }}
{{- if and .Release.IsUpgrade (not (lookup "apps/v1" "StatefulSet" .Release.Namespace $name)) }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- if deepEqual .spec.selector.matchLabels (include "meerkat.labels" $ | fromYaml) }}
{{- fail (printf "Cannot rename %s to %s: the pods would get new, empty volumes. Set fullnameOverride as before." .metadata.name $name) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* During a rollout, some pods still have the members from before the last change. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $counts := list (dig "metadata" "annotations" "meerkat/members" .spec.replicas .) }}
{{- range until (int .spec.replicas) }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (print $name "-" .) }}
{{- $counts = append $counts (dig "metadata" "annotations" "meerkat/members" (first $counts) $pod) }}
{{- end }}
{{- $after := int $.Values.replicaCount }}
{{- range $before := $counts }}
{{- if gt (max (sub $after $before) (sub $before $after)) 1 }}
{{- fail (printf "Cannot change replicaCount from %d to %d: old and new members could form separate quorums and lose writes. Change it by one, and wait for the rollout." (int $before) $after) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* With the policy Parallel, a rollout stops a ready pod although another one is down. */}}
{{- range $tier := include "meerkat.tiers" . | fromYamlArray }}
{{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace $tier.name }}
{{- $ready := dig "status" "readyReplicas" 0 . }}
{{- if and (gt (int .spec.replicas) 1) (lt (int $ready) (int .spec.replicas)) (not $.Values.upgradeWhileDown) (not $.Values.stopped) }}
{{- $kind := ternary "voters" "observers" $tier.votes }}
{{- fail (printf "Cannot upgrade: %d of %d %s are ready, and the rollout would stop another one, which can leave the clients without a server. Repair the member or wait for the last rollout: kubectl -n %s get pods. If this upgrade is the repair, add --set upgradeWhileDown=true. Then delete the pods that are not ready: kubectl -n %[4]s delete pod %[5]s-0, and so on." (int $ready) (int .spec.replicas) $kind $.Release.Namespace $tier.name) }}
{{- end }}
{{- end }}
{{- end }}
