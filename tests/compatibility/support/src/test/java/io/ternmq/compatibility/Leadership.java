package io.ternmq.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Who leads a cluster, as the logs of its nodes say. */
final class Leadership {
    private static final Pattern LEADS = Pattern.compile("This node (?:leads|is the leader), in term (\\d+)");

    private Leadership() {}

    /** @return which node came to lead last; -1 when none ever did */
    static int leader(List<ServerProcess> nodes) throws IOException {
        int leader = -1;
        long newestTerm = -1;
        for (int i = 0; i < nodes.size(); i++) {
            Matcher leads = LEADS.matcher(Files.readString(nodes.get(i).log()));
            while (leads.find()) {
                long term = Long.parseLong(leads.group(1));
                if (term > newestTerm) {
                    newestTerm = term;
                    leader = i;
                }
            }
        }
        return leader;
    }
}
