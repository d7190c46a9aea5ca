package io.ternmq.bench.measure;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads how much heap other JVMs have allocated, over local JMX connections that end with those JVMs. */
public final class AllocatedBytes {
    /** The JVMs need this option, because their host's name need not resolve to a reachable address. */
    public static final String JAVA_OPTION = "-Djava.rmi.server.hostname=127.0.0.1";

    private final List<MBeanServerConnection> connections = new ArrayList<>();

    @SuppressWarnings("BanJNDI") // the address comes from a JVM that the benchmark has started
    public AllocatedBytes(ProcessGroup processes) throws IOException, AttachNotSupportedException {
        for (long pid : processes.pids()) {
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
            try {
                var address = new JMXServiceURL(jvm.startLocalManagementAgent());
                connections.add(JMXConnectorFactory.connect(address).getMBeanServerConnection());
            } finally {
                jvm.detach();
            }
        }
    }

    /** Returns the total since the JVMs started, including that of threads that have ended. */
    public long total() throws IOException {
        long total = 0;
        for (MBeanServerConnection connection : connections) {
            try {
                var threads = new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME);
                total += (Long) connection.getAttribute(threads, "TotalThreadAllocatedBytes");
            } catch (JMException e) {
                throw new IOException("the JVM does not report its allocation", e);
            }
        }
        return total;
    }
}
