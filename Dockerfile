# The server as an image. In the root of a checkout:
#
#   ./tern version && docker build -t ternmq .        # the first command builds what goes into the image
#
# Clients must log in. The first start creates an administrator, whose credentials are in /data:
#
#   docker run --init --name mq -v mq:/data ternmq
#   docker exec mq tern pub orders --body hello --credentials admin.credentials      # in a second terminal
#
# docs/operate/deploy.md has the details.

# Any image with bash and a Java runtime, 25 or newer: --build-arg JAVA_IMAGE=…
ARG JAVA_IMAGE=eclipse-temurin:25-jre
FROM ${JAVA_IMAGE}

COPY server/target/dist /opt/ternmq

# The last line makes the archives that let Java start fast.
RUN echo 'ternmq:x:10001:10001::/data:/sbin/nologin' >>/etc/passwd && \
    install -d -o 10001 -g 10001 -m 750 /data && \
    ln -s /opt/ternmq/bin/tern /usr/local/bin/tern && \
    tern prepare

USER 10001:10001
WORKDIR /data
VOLUME /data

# Name server, broker, its second port, gRPC, HTTP, MQTT, Kafka.
EXPOSE 9876 10911 10909 8081 8080 1883 9092

# Becomes Java, which therefore gets the signal to stop. What follows the image's name is added: options of tern server.
ENTRYPOINT ["tern", "server", "--host=0.0.0.0", "--data=/data"]

# Healthy while it serves clients, or follows as a standby. Without curl, which not every image has.
HEALTHCHECK --interval=10s --timeout=5s --start-period=2m CMD ["bash", "-c", \
    "ask() { exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET %s HTTP/1.0\r\n\r\n' $1 >&3; read -r _ code _ <&3; [ $code = 200 ]; }; ask /health/ready || ask /health/standby"]
