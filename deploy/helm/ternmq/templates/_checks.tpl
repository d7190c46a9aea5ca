{{/* For a list of the root context, the memory limit, and that limit in MiB. */}}
{{- define "ternmq.checkHeap" -}}
{{- $values := (first .).Values -}}
{{- $source := printf "heapMiB: %d" (int $values.heapMiB) -}}
{{- $heapMiB := int $values.heapMiB -}}
{{- range $values.extraEnv -}}
{{- $value := .value | default "" | toString -}}
{{- if and (eq .name "TERN_HEAP") (regexMatch "^[0-9]+[mMgG]$" $value) -}}
{{- $source = printf "extraEnv: TERN_HEAP=%s" $value -}}
{{- $heapMiB = include "ternmq.mebibytes" (printf "%si" (upper $value)) | int -}}
{{- end -}}
{{- end -}}
{{- if lt (last .) (add $heapMiB 256) -}}
{{- fail (printf "%s, with a memory limit of %v (expected: a limit of at least %dMi, and better %dMi, because the server needs memory beside its heap)" $source (index . 1) (add $heapMiB 256) (add $heapMiB 384)) -}}
{{- end -}}
{{- end -}}

{{/* For a list of the name of a value, and the resources in it. */}}
{{- define "ternmq.checkMemory" -}}
{{- $request := dig "memory" "" ((last . | default dict).requests | default dict) -}}
{{- $limit := dig "memory" "" ((last . | default dict).limits | default dict) -}}
{{- if and $request $limit -}}
{{- if lt (include "ternmq.mebibytes" $limit | int) (include "ternmq.mebibytes" $request | int) -}}
{{- fail (printf "%s.limits.memory: %v (expected: at least the request of %v)" (first .) $limit $request) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* For a list of the security contexts of the pod and of its container, which takes precedence. */}}
{{- define "ternmq.checkUser" -}}
{{- $context := include "ternmq.override" (dict "defaults" (first . | fromJson) "given" (last .)) | fromJson -}}
{{- if and $context.runAsNonRoot (eq (toString $context.runAsUser) "0") -}}
{{- fail "runAsUser: 0 (expected: another user, or else runAsNonRoot=false in the same security context)" -}}
{{- end -}}
{{- end -}}

{{/*
How many members the cluster may have. Stopping a pod does not remove its node, so the number falls only when the
operator confirms that.
*/}}
{{- define "ternmq.members" -}}
{{- $replicas := int .Values.replicas -}}
{{- $confirmed := int .Values.remainingNodes -}}
{{- if and $confirmed (ne $confirmed $replicas) -}}
{{- fail (printf "remainingNodes: %d (expected: 0, or %d like replicas)" $confirmed $replicas) -}}
{{- end -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ternmq.name" .) -}}
{{- if and $running (not $confirmed) -}}
{{- /* Older charts list the nodes in the arguments. */ -}}
{{- $listed := regexFindAll (printf `\.%s-nodes\.%s\.svc:10911` $running.metadata.name .Release.Namespace) (toJson (first $running.spec.template.spec.containers).args) -1 | len -}}
{{- max $replicas $listed (dig "metadata" "annotations" "ternmq.io/members" 0 $running | int) -}}
{{- else -}}
{{- $replicas -}}
{{- end -}}
{{- end -}}

{{/* For a list of the root context and the running StatefulSet. */}}
{{- define "ternmq.checkQuorum" -}}
{{- $root := first . -}}
{{- $running := last . -}}
{{- $name := include "ternmq.name" $root -}}
{{- $replicas := int $root.Values.replicas -}}
{{- $members := include "ternmq.members" $root | int -}}
{{- $copies := index $root.Values.settings "cluster.replicas" | int | default $members | min $members -}}
{{- $tolerated := div (sub $copies 1) 2 -}}
{{- $missing := sub $members $replicas -}}
{{- $remedy := printf "If the other nodes were removed with 'tern cluster remove', confirm that with remainingNodes=%d; see docs/operate/deploy.md" $replicas -}}
{{- if gt $missing $tolerated -}}
{{- fail (printf "replicas: %d (expected: at least %d, or the cluster of %d nodes loses its quorum). Is --reuse-values missing? %s" $replicas (max 3 (sub $members $tolerated)) $members $remedy) -}}
{{- end -}}
{{- if and $missing (gt (int $running.spec.replicas) 0) -}}
{{- if lt $replicas (int $running.spec.replicas) -}}
{{- range until $replicas -}}
{{- $ready := false -}}
{{- range lookup "v1" "Pod" $root.Release.Namespace (printf "%s-%d" $name .) | dig "status" "conditions" list -}}
{{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) -}}
{{- end -}}
{{- $missing = add $missing ($ready | ternary 0 1) -}}
{{- end -}}
{{- if gt $missing $tolerated -}}
{{- fail (printf "replicas: %d, of which only %d are ready (expected: at least %d, or the cluster of %d nodes loses its quorum). Wait for the others" $replicas (sub $members $missing) (sub $members $tolerated) $members) -}}
{{- end -}}
{{- end -}}
{{- $replacesPods := ne (dig "metadata" "annotations" "ternmq.io/pod-template" "" $running) (include "ternmq.serverPod" $root | sha256sum) -}}
{{- if and $replacesPods (ge $missing $tolerated) -}}
{{- fail (printf "this upgrade restarts pods, and the cluster of %d nodes would lose its quorum, because replicas is %d. Lower replicas in an upgrade of its own. %s" $members $replicas $remedy) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A node that kept its data would not join the restored one. For a list like that of checkQuorum. */}}
{{- define "ternmq.checkRestore" -}}
{{- $root := first . -}}
{{- $name := include "ternmq.name" $root -}}
{{- $namespace := $root.Release.Namespace -}}
{{- if gt (last . | dig "spec" "replicas" 0 | int) 0 -}}
{{- fail (printf "restore.enabled: the servers are running. Stop them with 'kubectl -n %s delete statefulset %s --cascade=foreground', and delete their claims; see docs/operate/backup.md" $namespace $name) -}}
{{- end -}}
{{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items -}}
{{- if regexMatch (printf "^data-%s-[1-9][0-9]*$" $name) .metadata.name -}}
{{- fail (printf "restore.enabled: the claim %s exists (expected: none, because the other nodes must start empty)" .metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The TLS mode between nodes, or "off", for a text with the server's arguments. */}}
{{- define "ternmq.tlsMode" -}}
{{- if regexMatch `--set=cluster\.(secret-file|tls-certificate)=` . -}}
{{- regexFind `--set=cluster\.tls-mode=\w+` . | trimPrefix "--set=cluster.tls-mode=" | lower | default "required" -}}
{{- else -}}off{{- end -}}
{{- end -}}

{{/* Nodes reach each other only if their modes are at most one step apart, and both use the same kind of credentials. */}}
{{- define "ternmq.checkTlsChange" -}}
{{- $hadSecret := contains "--set=cluster.secret-file=" .before -}}
{{- $hasSecret := contains "--set=cluster.secret-file=" .after -}}
{{- $from := include "ternmq.tlsMode" .before -}}
{{- $to := include "ternmq.tlsMode" .after -}}
{{- $steps := dict "off" 0 "allowed" 1 "preferred" 2 "required" 3 -}}
{{- $higher := max (get $steps $from) (get $steps $to) -}}
{{- $skipsAStep := gt (sub $higher (min (get $steps $from) (get $steps $to))) 1 -}}
{{- if or (and $hasSecret $skipsAStep) (and (ne $hadSecret $hasSecret) (gt $higher 1)) -}}
{{- fail (printf "cluster.tls-mode: an updated pod could not reach the others, with TLS going from %s to %s. Change that setting by one step per upgrade (allowed, preferred, required), and switch between a secret and certificates only at allowed. A cluster without either begins with --set 'settings.cluster\\.tls-mode=allowed'" $from $to) -}}
{{- end -}}
{{- end -}}

{{/* Rejects changes of a running cluster or server that would hang or cost the quorum. 'helm template' sees neither. */}}
{{- define "ternmq.checkUpgrade" -}}
{{- $name := include "ternmq.name" . -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if include "ternmq.isRestoring" . -}}
{{- include "ternmq.checkRestore" (list . $running) -}}
{{- else if $running -}}
{{- include "ternmq.checkQuorum" (list . $running) -}}
{{- end -}}
{{- if and $running (include "ternmq.isCluster" .) -}}
{{- if not (contains "--set=cluster.nodes=" (toJson $running.spec.template.spec.containers)) -}}
{{- fail (printf "replicas: a single server cannot become a cluster in a rolling update, because the new pods would wait for the old one forever. Stop it with 'kubectl -n %s delete statefulset %s --cascade=foreground', which keeps its volume, and run this upgrade again" .Release.Namespace $name) -}}
{{- end -}}
{{- if gt (int $running.spec.replicas) 0 -}}
{{- include "ternmq.checkTlsChange" (dict "before" (toJson $running.spec.template.spec.containers) "after" (include "ternmq.arguments" .)) -}}
{{- end -}}
{{- $wasGuarded := dig "metadata" "annotations" "ternmq.io/update-guard" "" $running -}}
{{- $ready := dig "status" "readyReplicas" 0 $running | int -}}
{{- if and (not $wasGuarded) (include "ternmq.hasUpdateGuard" .) -}}
{{- /* Helm creates the policy only after it has changed the StatefulSet. */ -}}
{{- if and (gt $ready 0) (lt $ready (int $running.spec.replicas)) -}}
{{- fail (printf "only %d of %d nodes are ready, and no policy guards this update yet. Wait for the others, or upgrade with updateGuard.enabled=false, which replaces no pod" $ready (int $running.spec.replicas)) -}}
{{- end -}}
{{- else if and (not $wasGuarded) (ne $running.spec.updateStrategy.type "OnDelete") -}}
{{- /* A server-side apply cannot remove the rollingUpdate that an earlier chart got by default. */ -}}
{{- fail (printf `without the update guard, the StatefulSet must stop replacing pods by itself. Run this first: kubectl -n %s patch statefulset %s --type=merge -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'` .Release.Namespace $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
