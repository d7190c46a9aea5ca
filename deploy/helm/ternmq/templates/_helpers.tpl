{{/* At most 45 characters: Kubernetes allows 52 for a CronJob, whose name adds "-backup". */}}
{{- define "ternmq.name" -}}
{{- contains "ternmq" .Release.Name | ternary .Release.Name (printf "%s-ternmq" .Release.Name) | trunc 45 | trimSuffix "-" -}}
{{- end -}}

{{/* Not empty for a cluster. */}}
{{- define "ternmq.isCluster" -}}
{{- if eq (int .Values.replicas) 2 -}}
{{- fail "replicas: 2 (expected: 1, or 3 or more; two nodes stop when either fails)" -}}
{{- else if gt (int .Values.replicas) 2 -}}true{{- end -}}
{{- end -}}

{{/* Not empty if an admission policy guards the rolling updates of a cluster. */}}
{{- define "ternmq.hasUpdateGuard" -}}
{{- if and (include "ternmq.isCluster" .) (dig "updateGuard" "enabled" true .Values.AsMap) (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) -}}true{{- end -}}
{{- end -}}

{{/* The servers' service account; empty for the namespace's default. */}}
{{- define "ternmq.serviceAccount" -}}
{{- $created := dig "serviceAccount" "create" false .Values.AsMap | ternary (include "ternmq.name" .) "" -}}
{{- dig "serviceAccount" "name" "" .Values.AsMap | default $created -}}
{{- end -}}

{{/* Policies have no namespace. */}}
{{- define "ternmq.updateGuardName" -}}
{{- printf "%s-update-guard.%s" (include "ternmq.name" .) .Release.Namespace -}}
{{- end -}}

{{/* The TLS mode between nodes, or "off", for a text with the server's arguments. */}}
{{- define "ternmq.tlsMode" -}}
{{- if regexMatch `--set=cluster\.(secret-file|tls-certificate)=` . -}}
{{- regexFind `--set=cluster\.tls-mode=\w+` . | trimPrefix "--set=cluster.tls-mode=" | lower | default "required" -}}
{{- else -}}off{{- end -}}
{{- end -}}

{{/* Nodes reach each other only if their modes are at most one step apart, and both use the same kind of credentials. */}}
{{- define "ternmq.checkTlsChange" -}}
{{- $hadSecret := contains "--set=cluster.secret-file=" .before -}}
{{- $hasSecret := contains "--set=cluster.secret-file=" .after -}}
{{- $from := include "ternmq.tlsMode" .before -}}
{{- $to := include "ternmq.tlsMode" .after -}}
{{- $steps := dict "off" 0 "allowed" 1 "preferred" 2 "required" 3 -}}
{{- $higher := max (get $steps $from) (get $steps $to) -}}
{{- $skipsAStep := gt (sub $higher (min (get $steps $from) (get $steps $to))) 1 -}}
{{- if or (and $hasSecret $skipsAStep) (and (ne $hadSecret $hasSecret) (gt $higher 1)) -}}
{{- fail (printf "clusterSecret: an updated pod could not reach the others, with TLS going from %s to %s. Change the setting cluster.tls-mode by one step per upgrade (allowed, preferred, required), and add or remove clusterSecret only at allowed" $from $to) -}}
{{- end -}}
{{- end -}}

{{/* Rejects changes of a running cluster or server that would hang or cost the quorum. 'helm template' sees neither. */}}
{{- define "ternmq.checkUpgrade" -}}
{{- $name := include "ternmq.name" . -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if and $running (include "ternmq.isCluster" .) -}}
{{- if not (contains "--set=cluster.nodes=" (toJson $running.spec.template.spec.containers)) -}}
{{- fail (printf "replicas: a single server cannot become a cluster in a rolling update, because the new pods would wait for the old one forever. If it has users, put its /data/access.key into the secret %s. Then stop it with 'kubectl -n %s delete statefulset %s --cascade=foreground', which keeps its volume, and run this upgrade again" .Values.keySecret .Release.Namespace $name) -}}
{{- end -}}
{{- if gt (int $running.spec.replicas) 0 -}}
{{- include "ternmq.checkTlsChange" (dict "before" (toJson $running.spec.template.spec.containers) "after" (include "ternmq.arguments" .)) -}}
{{- end -}}
{{- $wasGuarded := dig "metadata" "annotations" "ternmq.io/update-guard" "" $running -}}
{{- $ready := dig "status" "readyReplicas" 0 $running | int -}}
{{- if and (not $wasGuarded) (include "ternmq.hasUpdateGuard" .) -}}
{{- /* Helm creates the policy only after it has changed the StatefulSet. */ -}}
{{- if and (gt $ready 0) (lt $ready (int $running.spec.replicas)) -}}
{{- fail (printf "only %d of %d nodes are ready, and no policy guards this update yet. Wait for the others, or upgrade with updateGuard.enabled=false, which replaces no pod" $ready (int $running.spec.replicas)) -}}
{{- end -}}
{{- else if and (not $wasGuarded) (ne $running.spec.updateStrategy.type "OnDelete") -}}
{{- /* A server-side apply cannot remove the rollingUpdate that an earlier chart got by default. */ -}}
{{- fail (printf `without the update guard, the StatefulSet must stop replacing pods by itself. Run this first: kubectl -n %s patch statefulset %s --type=merge -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'` .Release.Namespace $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "ternmq.labels" -}}
app.kubernetes.io/name: ternmq
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end -}}

{{/* Selects the servers, and not the backup job. */}}
{{- define "ternmq.selector" -}}
app.kubernetes.io/name: ternmq
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: server
{{- end -}}

{{/* The ports for clients inside Kubernetes, as JSON. Each shard's are 10 above the previous one's. */}}
{{- define "ternmq.clientPorts" -}}
{{- $ports := dict "nameserver" 9876 "http" 8080 "mqtt" 1883 "kafka" 9092 -}}
{{- range $shard := until (int .Values.shards) -}}
{{- range $name, $port := dict "broker" 10911 "vip" 10909 "grpc" 8081 -}}
{{- $_ := set $ports (eq $shard 0 | ternary $name (printf "%s-%d" $name $shard)) (add $port (mul 10 $shard)) -}}
{{- end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* The ports behind the external service, by the names in external.ports, as JSON. */}}
{{- define "ternmq.externalPorts" -}}
{{- $ports := dict "remoting" 10913 "grpc" 10914 "http" 8080 "mqtt" 1883 -}}
{{- if .Values.external.ports.kafka -}}
{{- $_ := set $ports "kafka" 10916 -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* Not empty if other machines must use HTTPS. */}}
{{- define "ternmq.requiresTls" -}}
{{- if eq (index .Values.settings "tls.required" | toString | lower) "true" -}}true{{- end -}}
{{- end -}}

{{/* The arguments of tern server, which the image's entry point runs. */}}
{{- define "ternmq.arguments" -}}
{{- $name := include "ternmq.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s-nodes.%s.svc" $name $namespace -}}
{{- $isCluster := include "ternmq.isCluster" . -}}
{{- $fixed := dict "http.port" "8080" "mqtt.port" "1883" -}}
{{- $_ := set $fixed ($isCluster | empty | ternary "server.shards" "cluster.shards") (int .Values.shards) -}}
{{- if $isCluster -}}
{{- $_ := required "keySecret: '' (expected for a cluster: the name of a secret with the entry access.key)" .Values.keySecret -}}
{{- $nodes := list -}}
{{- range until (int .Values.replicas) -}}
{{- $nodes = append $nodes (printf "%s-%d.%s:10911" $name . $domain) -}}
{{- end -}}
{{- $_ := set $fixed "cluster.nodes" (join "," $nodes) -}}
{{- if .Values.clusterSecret -}}
{{- $_ := set $fixed "cluster.secret-file" "/etc/ternmq/cluster/cluster.secret" -}}
{{- end -}}
{{- end -}}
{{- if .Values.keySecret -}}
{{- $_ := set $fixed "access.key-file" "/etc/ternmq/key/access.key" -}}
{{- end -}}
{{- $settings := deepCopy .Values.settings -}}
{{- with .Values.external -}}
{{- if .enabled -}}
{{- $host := required "external.host: '' (expected: the name or IP address that clients dial)" .host -}}
{{- $_ := set $fixed "external.address" (printf "%s:%d" $host (int .ports.remoting)) -}}
{{- if .ports.kafka -}}
{{- $_ := set $fixed "external.kafka-address" (printf "%s:%d" $host (int .ports.kafka)) -}}
{{- end -}}
{{- $_ := set $settings "access" (dig "access" "required" $settings) -}}
{{- end -}}
{{- end -}}
{{- range $key := concat (keys $fixed) (list "data.dir" "node.zone" "server.host" "server.advertise" "nameserver.port" "broker.port" "grpc.port" "external.port" "external.grpc-port" "kafka.port" "external.kafka-port") -}}
{{- if hasKey $settings $key -}}
{{- fail (printf "settings: %s (expected: a setting that the chart does not set itself)" $key) -}}
{{- end -}}
{{- end -}}
{{- $hosts := list $name (printf "%s.%s" $name $namespace) (printf "%s.%s.svc" $name $namespace) (printf "%s.%s.svc.cluster.local" $name $namespace) (get $settings "http.host-names") -}}
{{- $_ := set $settings "http.host-names" (compact $hosts | join ",") -}}
- --advertise=$(POD).{{ $domain }}
{{- if .Values.zones }}
- --set=node.zone=$(ZONE)
{{- end }}
{{- range $key, $value := merge $settings $fixed }}
{{- /* Helm reads numbers as floats, and Kubernetes would expand $(NAME). */}}
- {{ printf "--set=%s=%v" $key (kindIs "float64" $value | ternary (int64 $value) $value) | replace "$" "$$" | quote }}
{{- end -}}
{{- end -}}

{{- define "ternmq.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "ternmq.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy | default (eq .Values.image.tag "latest" | ternary "Always" "IfNotPresent") }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}
