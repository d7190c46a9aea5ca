# A cluster of three nodes. docs/operate/deploy.md says how to use and change it.
apiVersion: v1
kind: Service
metadata:
  name: ternmq # for clients: ternmq:9876, or ternmq.NAMESPACE:9876 from other namespaces
  labels: {app.kubernetes.io/name: ternmq}
spec:
  selector: {app.kubernetes.io/name: ternmq}
  ports:
  - {name: nameserver, port: 9876}
  - {name: broker, port: 10911}
  - {name: broker-2, port: 10909}
  - {name: grpc, port: 8081}
  - {name: http, port: 8080}
  - {name: mqtt, port: 1883}
  - {name: kafka, port: 9092}
---
apiVersion: v1
kind: Service
metadata:
  name: ternmq-nodes # gives each node a name of its own, which clients are told
  labels: {app.kubernetes.io/name: ternmq}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes are ready once they have found one another
  selector: {app.kubernetes.io/name: ternmq}
  ports:
  - {name: nodes, port: 10912}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ternmq
  labels: {app.kubernetes.io/name: ternmq}
spec:
  serviceName: ternmq-nodes
  replicas: 3
  podManagementPolicy: Parallel # a new cluster bootstraps once all its nodes are up
  minReadySeconds: 30 # lets clients return to a node; Kubernetes ignores it before 1.34
  selector:
    matchLabels: {app.kubernetes.io/name: ternmq}
  template:
    metadata:
      labels: {app.kubernetes.io/name: ternmq}
    spec:
      terminationGracePeriodSeconds: 90 # a leader transfers its leadership first
      automountServiceAccountToken: false
      enableServiceLinks: false
      shareProcessNamespace: true # as process 1, the server would ignore SIGTERM until it has installed a handler
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway # DoNotSchedule, if there are always three machines
        labelSelector:
          matchLabels: {app.kubernetes.io/name: ternmq}
      containers:
      - name: ternmq
        image: ternmq
        args:
        - --cluster=ternmq-0.$(NODES):10911,ternmq-1.$(NODES):10911,ternmq-2.$(NODES):10911
        - --advertise=$(POD).$(NODES)
        - --set=http.host-names=ternmq,ternmq.$(NAMESPACE),ternmq.$(NAMESPACE).svc
        - --set=mqtt.port=1883
        - --set=access.key-file=/etc/ternmq/access.key
        - --set=access.first-admin-file=/etc/ternmq/admin.credentials
        - --set=cluster.secret-file=/etc/ternmq/cluster.secret
        env:
        - {name: TERN_CLUSTER_SECRET_FILE, value: /etc/ternmq/cluster.secret}
        - name: POD
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - {name: NODES, value: ternmq-nodes.$(NAMESPACE).svc}
        - {name: TERN_NODE, value: "$(POD).$(NODES):10911"} # for 'tern cluster' in this container
        - {name: TERN_ADMIN_URL, value: "http://127.0.0.1:8080"} # for 'tern doctor' and the like
        - {name: TERN_ADMIN_TOKEN_FILE, value: /data/http-token}
        - name: TERN_POD_UID # lets a removed node return in a new pod
          valueFrom: {fieldRef: {fieldPath: metadata.uid}}
        - {name: TERN_HEAP, value: 256m}
        resources:
          requests: {cpu: 500m, memory: 640Mi}
          limits: {memory: 640Mi} # the heap and 384 MB
        ports:
        - {name: nameserver, containerPort: 9876}
        - {name: broker, containerPort: 10911}
        - {name: broker-2, containerPort: 10909}
        - {name: grpc, containerPort: 8081}
        - {name: http, containerPort: 8080}
        - {name: mqtt, containerPort: 1883}
        - {name: kafka, containerPort: 9092}
        - {name: nodes, containerPort: 10912}
        # A node is ready once it has caught up with the leader. One that waits for the others is alive all the same.
        readinessProbe:
          httpGet: {path: /health/ready, port: http}
          periodSeconds: 5
          timeoutSeconds: 3
        livenessProbe:
          httpGet: {path: /health/live, port: http}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        startupProbe: # recovery after a crash takes a while
          httpGet: {path: /health/live, port: http}
          periodSeconds: 5
          timeoutSeconds: 3
          failureThreshold: 120
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        - {name: keys, mountPath: /etc/ternmq, readOnly: true}
      volumes:
      - name: tmp
        emptyDir: {}
      - name: keys
        secret: {secretName: ternmq, defaultMode: 0440}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ternmq
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: ternmq}
---
# Only other nodes may reach the inter-node port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ternmq
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: ternmq}
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector:
        matchLabels: {app.kubernetes.io/name: ternmq}
  - ports:
    - port: 9876
    - port: 10911
    - port: 10909
    - port: 8081
    - port: 8080
    - port: 1883
    - port: 9092
