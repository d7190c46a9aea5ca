{{- if and .Values.podDisruptionBudget.enabled (include "ternmq.isCluster" .) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ternmq.name" . }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "ternmq.selector" . | nindent 6 }}
{{- end }}
