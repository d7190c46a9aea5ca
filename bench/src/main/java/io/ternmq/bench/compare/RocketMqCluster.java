package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Apache RocketMQ in controller mode: one name server with an embedded controller, and a replica group of three
 * brokers. A message is acknowledged once two brokers have it. Heap sizes match the single-server comparison.
 *
 * @param libraryDirectory the directory with RocketMQ's jars
 * @param workDirectory for stores, configuration and logs
 */
record RocketMqCluster(Path libraryDirectory, Path workDirectory) implements ClusterContender {
    private static final int CONTROLLER = 9_877;
    private static final int BROKERS = 3;

    @Override
    public String name() {
        return "RocketMQ";
    }

    @Override
    public String address() {
        return "127.0.0.1:" + Ports.NAME_SERVER;
    }

    @Override
    public int nodeCount() {
        return BROKERS;
    }

    @Override
    public ServerProcesses start(Flush flush) throws IOException, InterruptedException {
        Path store = Directories.recreate(workDirectory.resolve("rocketmq-cluster-store"));
        Path configuration = Directories.recreate(workDirectory.resolve("rocketmq-conf"));
        Path nameServerFile =
                Files.write(configuration.resolve("namesrv.conf"), nameServer(store.resolve("controller")));
        ServerProcesses servers = new ServerProcesses(workDirectory.resolve("logs"));
        Map<String, String> environment = Map.of("ROCKETMQ_HOME", configuration.toString());
        servers.start(
                "rocketmq-namesrv",
                command("256m", "namesrv", "org.apache.rocketmq.namesrv.NamesrvStartup", nameServerFile),
                environment,
                Ports.NAME_SERVER);
        for (int i = 0; i < BROKERS; i++) {
            int port = Ports.BROKER + i * 1_000;
            Path file = Files.write(
                    configuration.resolve("broker-" + i + ".conf"), broker(store.resolve("n" + i), port, flush));
            servers.start(
                    "rocketmq-broker-" + port,
                    command("1g", "broker-" + i, "org.apache.rocketmq.broker.BrokerStartup", file),
                    environment,
                    port);
        }
        return servers;
    }

    private static List<String> nameServer(Path store) {
        return List.of(
                "listenPort=" + Ports.NAME_SERVER,
                "bindAddress=127.0.0.1",
                "enableControllerInNamesrv=true",
                "controllerDLegerGroup=group1",
                "controllerDLegerPeers=n0-127.0.0.1:" + CONTROLLER,
                "controllerDLegerSelfId=n0",
                "controllerStorePath=" + store);
    }

    private static List<String> broker(Path store, int port, Flush flush) {
        return List.of(
                "brokerClusterName=DefaultCluster",
                "brokerName=broker-a",
                "brokerId=-1",
                "brokerRole=SLAVE",
                "enableControllerMode=true",
                "controllerAddr=127.0.0.1:" + CONTROLLER,
                "totalReplicas=" + BROKERS,
                "inSyncReplicas=2",
                "minInSyncReplicas=2",
                "allAckInSyncStateSet=false",
                "flushDiskType=" + flush + "_FLUSH",
                "namesrvAddr=127.0.0.1:" + Ports.NAME_SERVER,
                "brokerIP1=127.0.0.1",
                "brokerIP2=127.0.0.1",
                "listenPort=" + port,
                "bindAddress=127.0.0.1",
                "autoCreateTopicEnable=true",
                "storePathRootDir=" + store,
                "storePathCommitLog=" + store.resolve("commitlog"),
                "storePathEpochFile=" + store.resolve("epochFileCheckpoint"),
                "storePathBrokerIdentity=" + store.resolve("brokerIdentity"));
    }

    private List<String> command(String heap, String home, String mainClass, Path file) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + heap,
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-XX:MaxDirectMemorySize=1g"));
        // The controller's serialization uses reflection on java.lang and java.util.
        command.add("--add-opens=java.base/java.lang=ALL-UNNAMED");
        command.add("--add-opens=java.base/java.util=ALL-UNNAMED");
        command.add("-Drocketmq.home.dir=" + workDirectory.resolve("rocketmq-conf"));
        command.add("-Drocketmq.log.dir=" + workDirectory.resolve("logs").resolve(home));
        command.add("-Duser.home=" + workDirectory.resolve("home").resolve(home));
        command.addAll(List.of("-cp", libraryDirectory + "/*", mainClass, "-c", file.toString()));
        return command;
    }
}
