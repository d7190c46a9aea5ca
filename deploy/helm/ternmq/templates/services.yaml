{{- $name := include "ternmq.name" . }}
# For clients inside Kubernetes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "ternmq.labels" . | nindent 4 }}
    app.kubernetes.io/component: clients
spec:
  selector: {{- include "ternmq.selector" . | nindent 4 }}
  ports:
  {{- range $portName, $port := include "ternmq.clientPorts" . | fromJson }}
  - {name: {{ $portName }}, port: {{ $port }}}
  {{- end }}
---
# Gives each server the DNS name that it advertises.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "ternmq.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes are ready only once they have found one another
  selector: {{- include "ternmq.selector" . | nindent 4 }}
  ports:
  - {name: broker, port: 10911}
{{- with .Values.external }}
{{- if .enabled }}
{{- $external := . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external
  labels: {{- include "ternmq.labels" $ | nindent 4 }}
  annotations: {{ toJson .annotations }}
spec:
  type: {{ .type }}
  {{- with .loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{- include "ternmq.selector" $ | nindent 4 }}
  ports:
  {{- range $portName, $target := include "ternmq.externalPorts" $ | fromJson }}
  - name: {{ $portName }}
    port: {{ get $external.ports $portName }}
    targetPort: {{ $target }}
    {{- if eq $external.type "NodePort" }}
    nodePort: {{ get $external.ports $portName }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
