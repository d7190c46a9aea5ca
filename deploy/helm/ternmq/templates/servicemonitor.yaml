{{- with .Values.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "ternmq.name" $ }}
  labels: {{ merge (deepCopy .labels) (include "ternmq.labels" $ | fromYaml) | toJson }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ternmq
      app.kubernetes.io/instance: {{ $.Release.Name | quote }}
      app.kubernetes.io/component: clients
  endpoints:
  - port: http
    path: /metrics
    interval: {{ .interval }}
    {{- if include "ternmq.requiresTls" $ }}
    scheme: https
    tlsConfig: {{ required "serviceMonitor.tlsConfig: none (expected with tls.required: the operator's tlsConfig)" (.tlsConfig | default nil) | toJson }}
    {{- end }}
    authorization:
      credentials:
        name: {{ required "serviceMonitor.tokenSecret: '' (expected: the name of a secret with the entry token)" .tokenSecret | quote }}
        key: token
{{- end }}
{{- end }}
