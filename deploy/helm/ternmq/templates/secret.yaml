{{- if not .Values.existingSecret }}
{{- $name := include "ternmq.secretName" . }}
{{- $data := dig "data" dict (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- if not $data }}
{{- $_ := set $data "admin.credentials" (printf "user=admin\nsecret=%s\n" (randAlphaNum 40) | b64enc) }}
{{- $_ := set $data "cluster.secret" (randBytes 32 | b64enc) }}
{{- if include "ternmq.generatesKey" . }}
{{- $_ := set $data "access.key" (randBytes 32 | b64enc) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep} # like the volumes, whose secrets only this key decrypts
immutable: true # 'helm template' generates other values each time, which must never replace these
data: {{ toJson $data }}
{{- end }}
