{{- if include "ternmq.isRestoring" . }}
{{- $name := include "ternmq.name" . }}
# The claim that the StatefulSet would create for its first pod.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels: {{ merge (include "ternmq.selector" . | fromYaml) (include "ternmq.labels" . | fromYaml) | toJson }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "ternmq.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  labels: {{- include "ternmq.labels" . | nindent 4 }}
spec:
  backoffLimit: 2 # an interrupted restore resumes
  template:
    metadata:
      labels: {{ include "ternmq.podLabels" (list . "restore") }}
    spec:
      {{- include "ternmq.pod" . | nindent 6 }}
      {{- with .Values.backup.serviceAccount | default (include "ternmq.serviceAccount" .) }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      restartPolicy: Never
      {{- /* The volume is created where this pod runs, and the first server must follow it. */}}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      containers:
      - name: restore
        {{- include "ternmq.container" . | nindent 8 }}
        command:
        - tern
        - restore
        - {{ include "ternmq.backupDestination" . | quote }}
        - --data=/data
        {{- if include "ternmq.keySecret" . }}
        - --key=/etc/ternmq/key/access.key
        {{- end }}
        {{- range .Values.restore.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env: # a restore loads a server's whole state
        - {name: TERN_JAVA_OPTS, value: {{ printf "-Xmx%dm" (int .Values.heapMiB) }}}
        {{- with .Values.backup.bucketSecret }}
        envFrom:
        - secretRef: {name: {{ quote . }}}
        {{- end }}
        resources: {{ include "ternmq.resources" . }}
        volumeMounts:
        - {name: data, mountPath: /data}
        {{- if include "ternmq.keySecret" . }}
        - {name: key, mountPath: /etc/ternmq/key, readOnly: true}
        {{- end }}
        {{- include "ternmq.backupMounts" . | nindent 8 }}
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
      {{- with include "ternmq.keySecret" . }}
      - {name: key, {{ include "ternmq.secretFile" (list . "access.key" "access.key") }}}
      {{- end }}
      {{- include "ternmq.backupVolumes" . | nindent 6 }}
{{- end }}
