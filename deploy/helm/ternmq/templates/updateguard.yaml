{{- if include "ternmq.hasUpdateGuard" . }}
# With the policy Parallel, Kubernetes replaces a pod even while another is down, and ignores the disruption budget.
# This policy makes it wait. People can still delete any pod.
# Helm never deletes the policy and its binding. Once the last binding for StatefulSets is gone, the API server stops
# watching them until it restarts (kubernetes#130887), and the guard of a later installation would allow everything.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "ternmq.updateGuardName" . }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    objectSelector:
      matchLabels: {{- include "ternmq.selector" . | nindent 8 }}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  - name: by-the-controller
    expression: >-
      request.userInfo.username in
      ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  - name: of-this-set
    expression: oldObject.metadata.name.matches('^{{ include "ternmq.name" . }}-[0-9]+$')
  variables:
  - name: ready
    expression: params.status.?readyReplicas.orValue(0)
  - name: isReady
    expression: oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  - name: isFinished # it has stopped, or is scaled away
    expression: >-
      oldObject.status.?phase.orValue('') in ['Failed', 'Succeeded'] ||
      int(oldObject.metadata.name.substring(size(params.metadata.name) + 1)) >= params.spec.replicas
  validations:
  - expression: >-
      variables.isFinished ||
      (variables.isReady ? variables.ready >= params.spec.replicas
                         : variables.ready >= params.spec.replicas - 1 || variables.ready == 0)
    message: another TernMQ node is not ready, so the update waits
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "ternmq.updateGuardName" . }}
  labels: {{- include "ternmq.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: {{ include "ternmq.updateGuardName" . }}
  validationActions: [Deny]
  paramRef: {name: {{ include "ternmq.name" . }}, parameterNotFoundAction: Allow} # in the pod's namespace
{{- end }}
