package io.ternmq.cli;

import io.ternmq.cli.terminal.ExitStatus;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Gives every command's help the same layout: summary sentence, usage, details, options, exit codes, examples. */
final class HelpPages {

    private static final Map<String, String> EXIT_CODES = exitCodes();

    private HelpPages() {}

    private static Map<String, String> exitCodes() {
        Map<String, String> codes = new LinkedHashMap<>();
        codes.put(Integer.toString(ExitStatus.OK), "done");
        codes.put(Integer.toString(ExitStatus.FAILED), "the command failed; see standard error");
        codes.put(Integer.toString(ExitStatus.USAGE), "usage error: an unknown command or option, or an invalid value");
        return codes;
    }

    static void applyLayout(CommandLine command) {
        UsageMessageSpec page = command.getCommandSpec().usageMessage();
        moveFirstSentence(page);
        page.synopsisHeading("%nUsage: ")
                .descriptionHeading(page.description().length == 0 ? "" : "%n")
                .parameterListHeading(
                        command.getCommandSpec().positionalParameters().isEmpty() ? "" : "%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n")
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(EXIT_CODES)
                .footerHeading(examplesHeading(page.footer()));
        command.getSubcommands().values().forEach(HelpPages::applyLayout);
    }

    /** A footer that begins with an indented line is a list of examples. Any other footer has its own headings. */
    private static String examplesHeading(String[] footer) {
        if (footer.length == 0 || !footer[0].startsWith(" ")) {
            return "";
        }
        return footer.length == 1 ? "%nExample:%n" : "%nExamples:%n";
    }

    /**
     * Moves the first sentence of the description to the header, because a list of commands shows only each command's
     * header.
     */
    private static void moveFirstSentence(UsageMessageSpec page) {
        String[] description = page.description();
        if (description.length == 0 || page.header().length > 0) {
            return;
        }
        int end = description[0].indexOf(". ");
        if (end < 0) {
            page.header(description[0]).description(Arrays.copyOfRange(description, 1, description.length));
        } else {
            page.header(description[0].substring(0, end + 1));
            String[] rest = description.clone();
            rest[0] = description[0].substring(end + 2);
            page.description(rest);
        }
    }
}
