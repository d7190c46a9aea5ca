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

{{- define "ternmq.labels" -}}
app.kubernetes.io/name: ternmq
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- range $key, $value := omit (.Values.commonLabels | default dict) "app.kubernetes.io/managed-by" "app.kubernetes.io/version" }}
{{ quote $key }}: {{ quote $value }}
{{- end }}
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
{{- $default := index .Values.settings "tls.client-authorities" | empty | not -}}
{{- if eq (dig "tls.required" $default .Values.settings | toString | lower) "true" -}}true{{- end -}}
{{- end -}}

{{/* Not empty if HTTPS needs a client certificate, which the kubelet lacks. */}}
{{- define "ternmq.requiresHttpCertificate" -}}
{{- $mode := dig "tls.http-client-auth" "required" .Values.settings | toString | lower -}}
{{- if and (include "ternmq.requiresTls" .) (index .Values.settings "tls.client-authorities") (eq $mode "required") -}}true{{- end -}}
{{- end -}}

{{/* The source of a standby, which may have been promoted since; empty for any other server. */}}
{{- define "ternmq.standbySource" -}}
{{- with index .Values.settings "standby.source" -}}
{{- if include "ternmq.isCluster" $ -}}
{{- fail (printf "replicas: %d (expected: 1 with the setting standby.source). After a promotion, clear that setting, and then grow the server into a cluster; see docs/operate/standby.md" (int $.Values.replicas)) -}}
{{- end -}}
{{- if not (or $.Values.existingSecret $.Values.keySecret (index $.Values.settings "access.key-file") (lookup "v1" "Secret" $.Release.Namespace (include "ternmq.secretName" $))) -}}
{{- fail "existingSecret: '' (expected with the setting standby.source: a copy of the first site's Secret, because only its access.key decrypts the users' secrets)" -}}
{{- end -}}
{{- . -}}
{{- end -}}
{{- end -}}

{{/* A command that succeeds if the path returns 200. Inside the pod, plain HTTP is always accepted. */}}
{{- define "ternmq.ask" -}}
exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET {{ . }} HTTP/1.0\r\n\r\n' >&3; read -r _ code _ <&3; [ $code = 200 ]
{{- end -}}

{{/* A standby is ready while it follows, and again once it is promoted, which does not restart its pod. */}}
{{- define "ternmq.readinessProbe" -}}
{{- if include "ternmq.standbySource" . -}}
exec: {command: [bash, -c, {{ printf "(%s) || (%s)" (include "ternmq.ask" "/health/ready") (include "ternmq.ask" "/health/standby") | quote }}]}
{{- else -}}
{{- include "ternmq.probe" (list . "/health/ready") -}}
{{- end -}}
{{- end -}}

{{/* A probe's action, for a list of the root context and the path. */}}
{{- define "ternmq.probe" -}}
{{- if include "ternmq.requiresHttpCertificate" (first .) -}}
exec: {command: [bash, -c, {{ include "ternmq.ask" (last .) | quote }}]}
{{- else -}}
httpGet: {path: {{ last . }}, port: http, scheme: {{ include "ternmq.requiresTls" (first .) | empty | ternary "HTTP" "HTTPS" }}}
{{- end -}}
{{- end -}}

{{/* The Secret with the first administrator, access.key and the cluster's secret. */}}
{{- define "ternmq.secretName" -}}
{{- .Values.existingSecret | default (printf "%s-access" (include "ternmq.name" .)) -}}
{{- end -}}

{{/* Not empty if the generated Secret has access.key. A volume or a backup that came before it has a key of its own. */}}
{{- define "ternmq.generatesKey" -}}
{{- $name := include "ternmq.name" . -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "ternmq.secretName" .) -}}
{{- if $secret -}}
{{- if hasKey $secret.data "access.key" -}}true{{- end -}}
{{- else if not (or .Values.keySecret (include "ternmq.isRestoring" .) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name))) -}}
true
{{- end -}}
{{- end -}}

{{/* The Secret with access.key; empty if the servers keep that in their volumes. */}}
{{- define "ternmq.keySecret" -}}
{{- if .Values.keySecret -}}
{{- .Values.keySecret -}}
{{- else if and (or .Values.existingSecret (include "ternmq.generatesKey" .)) (not (index .Values.settings "access.key-file")) -}}
{{- include "ternmq.secretName" . -}}
{{- end -}}
{{- end -}}

{{/* The Secret with cluster.secret; empty for a single server, and for nodes with certificates. */}}
{{- define "ternmq.clusterSecret" -}}
{{- if and (include "ternmq.isCluster" .) (not (index .Values.settings "cluster.tls-certificate")) (not (index .Values.settings "cluster.secret-file")) -}}
{{- .Values.clusterSecret | default (include "ternmq.secretName" .) -}}
{{- end -}}
{{- end -}}

{{/* A volume's source with one entry of a Secret, for a list of the Secret's name, the entry and the file's name. */}}
{{- define "ternmq.secretFile" -}}
secret: {secretName: {{ first . | quote }}, defaultMode: 0440, items: [{key: {{ index . 1 }}, path: {{ last . }}}]}
{{- end -}}

{{/* A node's address, for a list of the root context and the node's number. */}}
{{- define "ternmq.node" -}}
{{- $name := include "ternmq.name" (first .) -}}
{{- printf "%s-%d.%s-nodes.%s.svc:10911" $name (last .) $name (first .).Release.Namespace -}}
{{- end -}}

{{/* The arguments of tern server, which the image's entry point runs. */}}
{{- define "ternmq.arguments" -}}
{{- $name := include "ternmq.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s-nodes.%s.svc" $name $namespace -}}
{{- $isCluster := include "ternmq.isCluster" . -}}
{{- $fixed := dict "http.port" "8080" "mqtt.port" "1883" -}}
{{- $_ := set $fixed ($isCluster | empty | ternary "server.shards" "cluster.shards") (int .Values.shards) -}}
{{- $_ := set $fixed "access.first-admin-file" "/etc/ternmq/admin/admin.credentials" -}}
{{- if include "ternmq.clusterSecret" . -}}
{{- $_ := set $fixed "cluster.secret-file" "/etc/ternmq/cluster/cluster.secret" -}}
{{- end -}}
{{- if include "ternmq.keySecret" . -}}
{{- $_ := set $fixed "access.key-file" "/etc/ternmq/key/access.key" -}}
{{- end -}}
{{- $settings := deepCopy .Values.settings -}}
{{- if and (regexMatch "^(tern|https?)://" (include "ternmq.standbySource" .)) (not (hasKey $settings "standby.credentials")) -}}
{{- $_ := set $settings "standby.credentials" "/etc/ternmq/admin/admin.credentials" -}}
{{- end -}}
{{- with .Values.external -}}
{{- if .enabled -}}
{{- $host := required "external.host: '' (expected: the name or IP address that clients dial)" .host -}}
{{- $_ := set $fixed "external.address" (printf "%s:%d" $host (int .ports.remoting)) -}}
{{- if .ports.kafka -}}
{{- $_ := set $fixed "external.kafka-address" (printf "%s:%d" $host (int .ports.kafka)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $key := concat (keys $fixed) ($isCluster | empty | ternary list (list "cluster.nodes")) (list "data.dir" "node.zone" "server.host" "server.advertise" "nameserver.port" "broker.port" "grpc.port" "external.port" "external.grpc-port" "kafka.port" "external.kafka-port") -}}
{{- if hasKey $settings $key -}}
{{- fail (printf "settings: %s (expected: a setting that the chart does not set itself)" $key) -}}
{{- end -}}
{{- end -}}
{{- $hosts := list $name (printf "%s.%s" $name $namespace) (printf "%s.%s.svc" $name $namespace) (printf "%s.%s.svc.cluster.local" $name $namespace) (get $settings "http.host-names") -}}
{{- $_ := set $settings "http.host-names" (compact $hosts | join ",") -}}
- --advertise=$(POD).{{ $domain }}
{{- if $isCluster }}
- --set=cluster.nodes=$(NODES)
{{- end }}
{{- if .Values.zones }}
- --set=node.zone=$(ZONE)
{{- end }}
{{- range $key, $value := merge $settings $fixed }}
{{- /* Helm reads numbers as floats, and Kubernetes would expand $(NAME). */}}
- {{ printf "--set=%s=%v" $key (kindIs "float64" $value | ternary (int64 $value) $value) | replace "$" "$$" | quote }}
{{- end -}}
{{- end -}}

{{/* The given fields over the defaults, as JSON. Unlike with merge, false wins, and null removes a field. */}}
{{- define "ternmq.override" -}}
{{- $fields := deepCopy .defaults -}}
{{- range $key, $value := .given -}}
{{- if kindIs "invalid" $value -}}
{{- $_ := unset $fields $key -}}
{{- else -}}
{{- $_ := set $fields $key $value -}}
{{- end -}}
{{- end -}}
{{- toJson $fields -}}
{{- end -}}

{{/* The labels of a pod, as JSON, for a list of the root context and the pod's component. */}}
{{- define "ternmq.podLabels" -}}
{{- $root := first . -}}
{{- $own := dict "app.kubernetes.io/name" "ternmq" "app.kubernetes.io/instance" $root.Release.Name "app.kubernetes.io/component" (last .) -}}
{{- $given := merge dict ($root.Values.podLabels | default dict) ($root.Values.commonLabels | default dict) -}}
{{- range $key, $_ := $own -}}
{{- if hasKey $given $key -}}
{{- fail (printf "podLabels, commonLabels: %s (expected: a label that the chart does not select by)" $key) -}}
{{- end -}}
{{- end -}}
{{- merge $own $given | toJson -}}
{{- end -}}

{{/* What all pods share. The defaults pass the restricted Pod Security level. */}}
{{- define "ternmq.pod" -}}
{{- /* 'helm upgrade --reuse-values' from an older chart has no podSecurityContext. */ -}}
{{- $given := dig "podSecurityContext" (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) .Values.AsMap -}}
{{- $defaults := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- $context := include "ternmq.override" (dict "defaults" $defaults "given" $given) -}}
{{- include "ternmq.checkUser" (list $context .Values.securityContext) -}}
automountServiceAccountToken: false
enableServiceLinks: false
shareProcessNamespace: true # as process 1, a program would ignore SIGTERM until it has installed a handler
securityContext: {{ $context }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "ternmq.container" -}}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy | default (eq .Values.image.tag "latest" | ternary "Always" "IfNotPresent") }}
securityContext: {{ include "ternmq.override" (dict "defaults" $defaults "given" .Values.securityContext) }}
{{- end -}}

{{/* A quantity of memory in whole MiB. */}}
{{- define "ternmq.mebibytes" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $number := trimSuffix $unit (toString .) -}}
{{- if not (and (hasKey $units $unit) (regexMatch `^[0-9.]+([eE]\+?[0-9]+)?$` $number)) -}}
{{- fail (printf "resources: memory: '%v' (expected: a quantity, such as 640Mi or 4Gi)" .) -}}
{{- end -}}
{{- divf (mulf $number (get $units $unit)) 1048576 | floor | int64 -}}
{{- end -}}

{{/* The resources of a server, as JSON. Its memory is the heap plus 384 MiB, unless the values say otherwise. */}}
{{- define "ternmq.resources" -}}
{{- $resources := .Values.resources | default dict | deepCopy -}}
{{- $usual := printf "%dMi" (add .Values.heapMiB 384) -}}
{{- $requests := $resources.requests | default dict -}}
{{- $limits := $resources.limits | default dict -}}
{{- $usualMiB := include "ternmq.mebibytes" $usual | int -}}
{{- $request := $requests.memory | default $usual -}}
{{- $limit := $limits.memory | default (gt (include "ternmq.mebibytes" $request | int) $usualMiB | ternary $request $usual) -}}
{{- $limitMiB := include "ternmq.mebibytes" $limit | int -}}
{{- include "ternmq.checkHeap" (list . $limit $limitMiB) -}}
{{- include "ternmq.checkMemory" (list "resources" $resources) -}}
{{- $_ := set $requests "memory" ($requests.memory | default (lt $limitMiB $usualMiB | ternary $limit $usual)) -}}
{{- $_ := set $limits "memory" $limit -}}
{{- $_ := set $resources "requests" $requests -}}
{{- set $resources "limits" $limits | toJson -}}
{{- end -}}

{{/* Not empty while a backup is restored, and the servers are therefore stopped. */}}
{{- define "ternmq.isRestoring" -}}
{{- if dig "restore" "enabled" false .Values.AsMap -}}true{{- end -}}
{{- end -}}

{{/* Where the backups are, as the backup job and the restore job see it. */}}
{{- define "ternmq.backupDestination" -}}
{{- with .Values.backup -}}
{{- if eq (empty .bucket) (empty .claim) -}}
{{- fail "backup.bucket and backup.claim (expected: exactly one of them)" -}}
{{- end -}}
{{- $destination := .bucket | default "/backup/ternmq" -}}
{{- $destination -}}
{{- if .encryptionSecret -}}
{{- contains "?" $destination | ternary "&" "?" }}encryption-key=/etc/ternmq/backup/backup.key
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "ternmq.backupMounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .Values.backup.claim }}
- {name: backup, mountPath: /backup}
{{- end }}
{{- if .Values.backup.encryptionSecret }}
- {name: encryption, mountPath: /etc/ternmq/backup, readOnly: true}
{{- end }}
{{- range .Values.extraVolumeMounts }}
- {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "ternmq.backupVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- with .Values.backup.claim }}
- {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
{{- end }}
{{- with .Values.backup.encryptionSecret }}
- {name: encryption, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
{{- end }}
{{- range .Values.extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end -}}

{{- define "ternmq.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.persistence.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ quote .Values.persistence.size }}}
{{- end -}}
