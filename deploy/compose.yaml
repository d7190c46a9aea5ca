# One server, and a first message. Clients must log in, and the first start creates the administrator.
#
#   docker compose -f deploy/compose.yaml up -d --wait
#   docker compose -f deploy/compose.yaml exec ternmq tern pub orders --body hello --credentials admin.credentials
name: ternmq

services:
  ternmq:
    image: ternmq
    build: ..
    restart: unless-stopped
    init: true # as process 1, the server would ignore SIGTERM until it has installed a handler
    stop_grace_period: 70s
    command:
      # What clients are told to connect to. localhost is right for programs on this machine that run in no container.
      # TERN_ADDRESS=ternmq is for containers beside this one, TERN_ADDRESS=mq.example.org for other machines.
      - --advertise=${TERN_ADDRESS:-localhost}
      - --set=http.host-names=ternmq
    environment:
      TERN_HEAP: 256m
      TERN_ADMIN_URL: http://127.0.0.1:8080 # for 'tern doctor' and the like
      TERN_ADMIN_TOKEN_FILE: /data/http-token
    mem_limit: 640m # the heap and 384 MB
    ports: # remove 127.0.0.1 for clients on other machines
      - 127.0.0.1:9876:9876
      - 127.0.0.1:10911:10911
      - 127.0.0.1:10909:10909
      - 127.0.0.1:8081:8081 # gRPC
      - 127.0.0.1:8080:8080 # HTTP, console
      - 127.0.0.1:1883:1883 # MQTT
      - 127.0.0.1:9092:9092 # Kafka
    volumes:
      - data:/data

volumes:
  data:
