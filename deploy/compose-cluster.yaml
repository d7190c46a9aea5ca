# A cluster of three nodes on one machine, and a first message. Clients must log in.
#
#   docker compose -f deploy/compose-cluster.yaml up -d --wait
#   docker compose -f deploy/compose-cluster.yaml exec ternmq-1 \
#       tern pub orders --body hello --credentials /secret/admin.credentials
#
# Clients in containers connect to ternmq-1:9876,ternmq-2:9876,ternmq-3:9876. For programs on the machine itself, add to
# /etc/hosts the line '127.0.0.1 ternmq-1 ternmq-2 ternmq-3'; they connect to
# localhost:9876,localhost:9877,localhost:9878. Kafka's ports are 9092 to 9094, and MQTT's 1883 to 1885.
name: ternmq-cluster

x-node: &node
  image: ternmq
  pull_policy: never # the service secret builds it
  restart: unless-stopped
  init: true # as process 1, the server would ignore SIGTERM until it has installed a handler
  stop_grace_period: 70s
  environment:
    TERN_HEAP: 256m
    TERN_ADMIN_URL: http://127.0.0.1:8080 # for 'tern doctor' and the like
    TERN_ADMIN_TOKEN_FILE: /data/http-token
    TERN_CLUSTER_SECRET_FILE: /secret/cluster.secret # for 'tern cluster'
  depends_on:
    secret: {condition: service_completed_successfully}
  mem_limit: 640m # the heap and 384 MB

x-cluster: &cluster --cluster=ternmq-1:10911,ternmq-2:11911,ternmq-3:12911
x-secret: &secret --set=cluster.secret-file=/secret/cluster.secret
x-admin: &admin --set=access.first-admin-file=/secret/admin.credentials
x-names: &names --set=http.host-names=ternmq-1,ternmq-2,ternmq-3
x-mqtt: &mqtt --set=mqtt.port=1883

# Each broker has ports of its own, which are the same inside and outside, since clients are told them.
services:
  secret: # generates the secret for mutual TLS between the nodes, and the first administrator's, once
    image: ternmq
    build: ..
    entrypoint:
      - sh
      - -c
      - |
        umask 077
        test -s cluster.secret || head -c 32 /dev/urandom | base64 > cluster.secret
        test -s admin.credentials || head -c 30 /dev/urandom | base64 | sed 's/^/user=admin\nsecret=/' > admin.credentials
    volumes: ["secret:/data"]
  ternmq-1:
    <<: *node
    command: [*cluster, *secret, *admin, *names, *mqtt,
              --advertise=ternmq-1, --set=broker.port=10911, --set=kafka.port=9092]
    ports: ["127.0.0.1:9876:9876", "127.0.0.1:10911:10911", "127.0.0.1:8081:8081", "127.0.0.1:8080:8080",
            "127.0.0.1:9092:9092", "127.0.0.1:1883:1883"]
    volumes: ["data-1:/data", "secret:/secret:ro"]
  ternmq-2:
    <<: *node
    command: [*cluster, *secret, *admin, *names, *mqtt,
              --advertise=ternmq-2, --set=broker.port=11911, --set=kafka.port=9093]
    ports: ["127.0.0.1:9877:9876", "127.0.0.1:11911:11911", "127.0.0.1:8082:8081", "127.0.0.1:8090:8080",
            "127.0.0.1:9093:9093", "127.0.0.1:1884:1883"]
    volumes: ["data-2:/data", "secret:/secret:ro"]
  ternmq-3:
    <<: *node
    command: [*cluster, *secret, *admin, *names, *mqtt,
              --advertise=ternmq-3, --set=broker.port=12911, --set=kafka.port=9094]
    ports: ["127.0.0.1:9878:9876", "127.0.0.1:12911:12911", "127.0.0.1:8083:8081", "127.0.0.1:8100:8080",
            "127.0.0.1:9094:9094", "127.0.0.1:1885:1883"]
    volumes: ["data-3:/data", "secret:/secret:ro"]

volumes:
  secret:
  data-1:
  data-2:
  data-3:
