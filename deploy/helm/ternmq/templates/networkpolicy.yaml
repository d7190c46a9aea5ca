{{- if .Values.networkPolicy.enabled }}
{{- $ports := include "ternmq.clientPorts" . | fromJson | values }}
{{- if .Values.external.enabled }}
{{- $ports = concat $ports (include "ternmq.externalPorts" . | fromJson | values) }}
{{- end }}
{{- if eq (index .Values.settings "cluster.follower-reads" | toString | lower) "true" }}
{{- range until (int .Values.shards) }}
{{- $ports = append $ports (add 10915 (mul 10 .)) }}
{{- end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "ternmq.name" . }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "ternmq.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector:
        matchLabels: {{- include "ternmq.selector" . | nindent 10 }}
  - ports:
    {{- range $ports | sortAlpha | uniq }}
    - port: {{ . }}
    {{- end }}
{{- end }}
