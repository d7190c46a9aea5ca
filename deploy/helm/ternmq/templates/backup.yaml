{{- with .Values.backup }}
{{- if .enabled }}
{{- if eq (empty .bucket) (empty .claim) }}
{{- fail "backup.bucket and backup.claim (expected: exactly one of them)" }}
{{- end }}
{{- $destination := .bucket | default "/backup/ternmq" }}
{{- if .encryptionSecret }}
{{- $destination = printf "%s%sencryption-key=/etc/ternmq/backup/backup.key" $destination (contains "?" $destination | ternary "&" "?") }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ternmq.name" $ }}-backup
  labels: {{- include "ternmq.labels" $ | nindent 4 }}
spec:
  schedule: {{ quote .schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "ternmq.labels" $ | nindent 12 }}
            app.kubernetes.io/component: backup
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
            - tern
            - backup
            - {{ quote $destination }}
            - --connect={{ include "ternmq.name" $ }}:9876
            - --keep={{ int .keep }}
            {{- if .credentialsSecret }}
            - --credentials=/etc/ternmq/user/credentials
            {{- end }}
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
            {{- with .bucketSecret }}
            envFrom:
            - secretRef: {name: {{ quote . }}}
            {{- end }}
            resources: {{ toJson .resources }}
            volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if .claim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- if .credentialsSecret }}
            - {name: user, mountPath: /etc/ternmq/user, readOnly: true}
            {{- end }}
            {{- if .encryptionSecret }}
            - {name: encryption, mountPath: /etc/ternmq/backup, readOnly: true}
            {{- end }}
            {{- range $.Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
          volumes:
          - {name: tmp, emptyDir: {}}
          {{- with .claim }}
          - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
          {{- end }}
          {{- with .credentialsSecret }}
          - {name: user, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
          {{- end }}
          {{- with .encryptionSecret }}
          - {name: encryption, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
          {{- end }}
          {{- range $.Values.extraVolumes }}
          - {{ toJson . }}
          {{- end }}
{{- end }}
{{- end }}
