package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Apache RocketMQ's name server and broker, started the way RocketMQ's own scripts start them, but with smaller heaps.
 *
 * @param libraryDirectory the directory with RocketMQ's jars
 * @param workDirectory for store, configuration and logs
 * @param hasProxy whether the broker runs inside the proxy that serves gRPC
 */
record RocketMq(Path libraryDirectory, Path workDirectory, boolean hasProxy) implements Contender {
    @Override
    public String name() {
        return "RocketMQ";
    }

    @Override
    public Server start(Flush flush) throws IOException, InterruptedException {
        Path store = Directories.recreate(workDirectory.resolve("rocketmq-store"));
        Path configuration = Directories.recreate(workDirectory.resolve("rocketmq-conf"));
        Path nameServerFile = Files.write(
                configuration.resolve("namesrv.conf"),
                List.of("listenPort=" + Ports.NAME_SERVER, "bindAddress=127.0.0.1"));
        Path brokerFile = Files.write(configuration.resolve("broker.conf"), brokerConfiguration(store, flush));
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs"));
        Map<String, String> environment = Map.of("ROCKETMQ_HOME", configuration.toString());
        server.start(
                "rocketmq-namesrv",
                command("256m", "org.apache.rocketmq.namesrv.NamesrvStartup", "-c", nameServerFile.toString()),
                environment,
                Ports.NAME_SERVER);
        if (hasProxy) {
            server.start("rocketmq-proxy", proxyCommand(configuration, brokerFile), environment, Ports.GRPC);
        } else {
            server.start(
                    "rocketmq-broker",
                    command("1g", "org.apache.rocketmq.broker.BrokerStartup", "-c", brokerFile.toString()),
                    environment,
                    Ports.BROKER);
        }
        return server;
    }

    private List<String> proxyCommand(Path configuration, Path brokerFile) throws IOException {
        Path proxyFile = Files.writeString(
                configuration.resolve("proxy.json"),
                "{\"rocketMQClusterName\":\"DefaultCluster\",\"namesrvAddr\":\"127.0.0.1:" + Ports.NAME_SERVER
                        + "\",\"localServeAddr\":\"127.0.0.1\",\"grpcServerPort\":" + Ports.GRPC + "}");
        return command(
                "1g",
                "org.apache.rocketmq.proxy.ProxyStartup",
                "-pm",
                "local",
                "-n",
                "127.0.0.1:" + Ports.NAME_SERVER,
                "-pc",
                proxyFile.toString(),
                "-bc",
                brokerFile.toString());
    }

    private static List<String> brokerConfiguration(Path store, Flush flush) {
        return List.of(
                "brokerClusterName=DefaultCluster",
                "brokerName=broker-a",
                "brokerId=0",
                "brokerRole=ASYNC_MASTER",
                "flushDiskType=" + flush + "_FLUSH",
                "namesrvAddr=127.0.0.1:" + Ports.NAME_SERVER,
                "brokerIP1=127.0.0.1",
                "brokerIP2=127.0.0.1",
                "listenPort=" + Ports.BROKER,
                "bindAddress=127.0.0.1",
                "autoCreateTopicEnable=true",
                "storePathRootDir=" + store,
                "storePathCommitLog=" + store.resolve("commitlog"));
    }

    private List<String> command(String heap, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + heap,
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-XX:MaxDirectMemorySize=1g"));
        command.add("-Drocketmq.home.dir=" + workDirectory.resolve("rocketmq-conf"));
        command.add("-Drocketmq.log.dir=" + workDirectory.resolve("logs"));
        command.add("-Duser.home=" + workDirectory.resolve("home"));
        command.addAll(List.of("-cp", libraryDirectory + "/*", mainClass));
        command.addAll(List.of(arguments));
        return command;
    }
}
