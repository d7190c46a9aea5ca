{{- if dig "serviceAccount" "create" false .Values.AsMap }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "ternmq.serviceAccount" . | quote }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
  annotations: {{ dig "serviceAccount" "annotations" dict .Values.AsMap | toJson }}
automountServiceAccountToken: false # TernMQ never calls Kubernetes' API, and EKS mounts a token of its own
{{- end }}
