{{- $name := include "ternmq.name" . }}
{{- $isCluster := include "ternmq.isCluster" . }}
{{- $scheme := include "ternmq.requiresTls" . | empty | ternary "HTTP" "HTTPS" }}
{{- $memory := printf "%dMi" (add .Values.heapMiB 384) }}
{{- include "ternmq.checkUpgrade" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
  {{- if include "ternmq.hasUpdateGuard" . }}
  annotations: {ternmq.io/update-guard: {{ include "ternmq.updateGuardName" . | quote }}}
  {{- end }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # a new cluster bootstraps once all its nodes are up
  {{- if $isCluster }}
  minReadySeconds: 30 # lets clients return to a node; Kubernetes ignores it before 1.34
  updateStrategy:
    {{- if include "ternmq.hasUpdateGuard" . }}
    type: RollingUpdate
    rollingUpdate: {partition: 0}
    {{- else }}
    type: OnDelete # an unguarded rolling update could stop a second node
    {{- end }}
  {{- end }}
  selector:
    matchLabels: {{- include "ternmq.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "ternmq.selector" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "ternmq.pod" . | nindent 6 }}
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
          matchLabels: {{- include "ternmq.selector" . | nindent 12 }}
      {{- if .Values.zones }}
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule # a pod's volume keeps it in its first zone
        labelSelector:
          matchLabels: {{- include "ternmq.selector" . | nindent 12 }}
      {{- end }}
      containers:
      - name: ternmq
        {{- include "ternmq.container" . | nindent 8 }}
        args: {{- include "ternmq.arguments" . | nindent 8 }}
        env:
        - name: POD
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        {{- if .Values.zones }}
        - name: ZONE # empty unless Kubernetes copies the label from the pod's node
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
        {{- end }}
        - {name: TERN_HEAP, value: {{ printf "%dm" (int .Values.heapMiB) }}}
        {{- if $isCluster }}
        - {name: TERN_NODE, value: "$(POD).{{ $name }}-nodes.{{ .Release.Namespace }}.svc:10911"} # for 'tern cluster'
        {{- end }}
        {{- if .Values.clusterSecret }}
        - {name: TERN_CLUSTER_SECRET_FILE, value: /etc/ternmq/cluster/cluster.secret}
        {{- end }}
        {{- range .Values.extraEnv }}
        - {{ toJson . }}
        {{- end }}
        resources: {{ merge (deepCopy .Values.resources) (dict "requests" (dict "memory" $memory) "limits" (dict "memory" $memory)) | toJson }}
        ports:
        {{- range $portName, $port := include "ternmq.clientPorts" . | fromJson }}
        - {name: {{ $portName }}, containerPort: {{ $port }}}
        {{- end }}
        {{- if $isCluster }}
        - {name: nodes, containerPort: 10912}
        {{- end }}
        {{- /* A node that waits for a quorum or catches up is alive, but not ready. */}}
        readinessProbe:
          httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
          periodSeconds: 5
          timeoutSeconds: 3
        livenessProbe:
          httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        startupProbe: # recovery after a crash takes a while
          httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
          periodSeconds: 5
          timeoutSeconds: 3
          failureThreshold: 120
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.keySecret }}
        - {name: key, mountPath: /etc/ternmq/key, readOnly: true}
        {{- end }}
        {{- if .Values.clusterSecret }}
        - {name: cluster-secret, mountPath: /etc/ternmq/cluster, readOnly: true}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
      volumes:
      - {name: tmp, emptyDir: {}}
      {{- with .Values.keySecret }}
      - {name: key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
      {{- end }}
      {{- with .Values.clusterSecret }}
      - {name: cluster-secret, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
      {{- end }}
      {{- range .Values.extraVolumes }}
      - {{ toJson . }}
      {{- end }}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .Values.persistence.storageClass }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests: {storage: {{ quote .Values.persistence.size }}}
