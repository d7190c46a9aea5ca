{{- with .Values.backup }}
{{- if .enabled }}
{{- $hasOwnLogin := regexMatch "--(credentials|token)" (toJson .extraArgs) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ternmq.name" $ }}-backup
  labels: {{- include "ternmq.labels" $ | nindent 4 }}
spec:
  schedule: {{ quote .schedule }}
  concurrencyPolicy: Forbid
  {{- if include "ternmq.isRestoring" $ }}
  suspend: true
  {{- end }}
  jobTemplate:
    metadata:
      labels: {{- include "ternmq.labels" $ | nindent 8 }}
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels: {{ merge (include "ternmq.podLabels" (list $ "backup") | fromJson) (include "ternmq.labels" $ | fromYaml) | toJson }}
        spec:
          {{- include "ternmq.pod" $ | nindent 10 }}
          {{- with .serviceAccount | default (include "ternmq.serviceAccount" $) }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          restartPolicy: Never
          containers:
          - name: backup
            {{- include "ternmq.container" $ | nindent 12 }}
            command:
            {{- if include "ternmq.standbySource" $ }}
            - bash # a standby has nothing to back up until it is promoted
            - -c
            - {{ printf `if tern standby status --connect=%s:9876 2>/dev/null; then echo "Skipped: the server is a standby"; else exec "$@"; fi` (include "ternmq.name" $) | quote }}
            - bash
            {{- end }}
            - tern
            - backup
            - {{ include "ternmq.backupDestination" $ | quote }}
            - --connect={{ include "ternmq.name" $ }}:9876
            - --keep={{ int .keep }}
            {{- if not $hasOwnLogin }}
            - --credentials=/etc/ternmq/user/credentials
            {{- end }}
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
            {{- with and (include "ternmq.requiresTls" $) (index $.Values.settings "tls.certificate") }}
            env:
            - {name: TERN_TRUST, value: {{ quote . }}} # --trust overrides it
            {{- end }}
            {{- with .bucketSecret }}
            envFrom:
            - secretRef: {name: {{ quote . }}}
            {{- end }}
            {{- include "ternmq.checkMemory" (list "backup.resources" .resources) }}
            resources: {{ toJson .resources }}
            volumeMounts:
            {{- include "ternmq.backupMounts" $ | nindent 12 }}
            - {name: user, mountPath: /etc/ternmq/user, readOnly: true}
          volumes:
          {{- include "ternmq.backupVolumes" $ | nindent 10 }}
          {{- if .credentialsSecret }}
          - {name: user, {{ include "ternmq.secretFile" (list .credentialsSecret "credentials" "credentials") }}}
          {{- else }}
          - {name: user, {{ include "ternmq.secretFile" (list (include "ternmq.secretName" $) "admin.credentials" "credentials") }}}
          {{- end }}
{{- end }}
{{- end }}
