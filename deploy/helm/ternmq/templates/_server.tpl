{{/* The servers' pod template. It must not depend on the number of nodes, or scaling would restart them all. */}}
{{- define "ternmq.serverPod" -}}
{{- $name := include "ternmq.name" . -}}
{{- $isCluster := include "ternmq.isCluster" . -}}
metadata:
  labels: {{ include "ternmq.podLabels" (list . "server") }}
  annotations: {{ toJson .Values.podAnnotations }}
spec:
  {{- include "ternmq.pod" . | nindent 2 }}
  {{- with include "ternmq.serviceAccount" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  terminationGracePeriodSeconds: 90 # a leader transfers its leadership first
  nodeSelector: {{ toJson .Values.nodeSelector }}
  tolerations: {{ toJson .Values.tolerations }}
  affinity: {{ toJson .Values.affinity }}
  topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "ternmq.selector" . | nindent 8 }}
  {{- if .Values.zones }}
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: DoNotSchedule # a pod's volume keeps it in its first zone
    labelSelector:
      matchLabels: {{- include "ternmq.selector" . | nindent 8 }}
  {{- end }}
  containers:
  - name: ternmq
    {{- include "ternmq.container" . | nindent 4 }}
    args: {{- include "ternmq.arguments" . | nindent 4 }}
    env:
    - name: POD
      valueFrom: {fieldRef: {fieldPath: metadata.name}}
    {{- if .Values.zones }}
    - name: ZONE # empty unless Kubernetes copies the label from the pod's node
      valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
    {{- end }}
    - {name: TERN_HEAP, value: {{ printf "%dm" (int .Values.heapMiB) }}}
    - {name: TERN_ADMIN_URL, value: "http://127.0.0.1:8080"} # for 'tern doctor' and the like
    - {name: TERN_ADMIN_TOKEN_FILE, value: /data/http-token}
    {{- if $isCluster }}
    - name: NODES
      valueFrom: {configMapKeyRef: {name: {{ $name }}-nodes, key: nodes}}
    - name: TERN_POD_UID # lets a removed node return in a new pod
      valueFrom: {fieldRef: {fieldPath: metadata.uid}}
    - {name: TERN_NODE, value: "$(POD).{{ $name }}-nodes.{{ .Release.Namespace }}.svc:10911"} # for 'tern cluster'
    {{- end }}
    {{- if include "ternmq.clusterSecret" . }}
    - {name: TERN_CLUSTER_SECRET_FILE, value: /etc/ternmq/cluster/cluster.secret}
    {{- end }}
    {{- range .Values.extraEnv }}
    - {{ toJson . }}
    {{- end }}
    resources: {{ include "ternmq.resources" . }}
    ports:
    {{- range $portName, $port := include "ternmq.clientPorts" . | fromJson }}
    - {name: {{ $portName }}, containerPort: {{ $port }}}
    {{- end }}
    {{- if $isCluster }}
    - {name: nodes, containerPort: 10912}
    {{- end }}
    {{- /* A node that waits for a quorum or catches up is alive, but not ready. */}}
    readinessProbe:
      {{ include "ternmq.readinessProbe" . }}
      periodSeconds: 5
      timeoutSeconds: 3
    livenessProbe:
      {{ include "ternmq.probe" (list . "/health/live") }}
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    startupProbe: # recovery after a crash takes a while
      {{ include "ternmq.probe" (list . "/health/live") }}
      periodSeconds: 5
      timeoutSeconds: 3
      failureThreshold: 120
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: tmp, mountPath: /tmp}
    - {name: admin, mountPath: /etc/ternmq/admin, readOnly: true}
    {{- if include "ternmq.keySecret" . }}
    - {name: key, mountPath: /etc/ternmq/key, readOnly: true}
    {{- end }}
    {{- if include "ternmq.clusterSecret" . }}
    - {name: cluster-secret, mountPath: /etc/ternmq/cluster, readOnly: true}
    {{- end }}
    {{- range .Values.extraVolumeMounts }}
    - {{ toJson . }}
    {{- end }}
  volumes:
  - {name: tmp, emptyDir: {}}
  - {name: admin, {{ include "ternmq.secretFile" (list (include "ternmq.secretName" .) "admin.credentials" "admin.credentials") }}}
  {{- with include "ternmq.keySecret" . }}
  - {name: key, {{ include "ternmq.secretFile" (list . "access.key" "access.key") }}}
  {{- end }}
  {{- with include "ternmq.clusterSecret" . }}
  - {name: cluster-secret, {{ include "ternmq.secretFile" (list . "cluster.secret" "cluster.secret") }}}
  {{- end }}
  {{- range .Values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}
