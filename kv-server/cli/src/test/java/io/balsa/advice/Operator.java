package io.balsa.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.cli.launch.RecoverCommand;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.cli.launch.ShrinkCommand;
import io.balsa.report.health.Finding;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs {@code balsa doctor} against in-process servers, and then the commands that its findings print. */
final class Operator implements AfterEachCallback {
    /** Long enough for a busy machine not to cause an election in the middle of a command. */
    static final String STEADY = "--election-ms=3000-4000";

    private static final Map<String, Class<?>> LOCAL_COMMANDS = Map.of(
            "doctor",
            DoctorCommand.class,
            "recover",
            RecoverCommand.class,
            "restore",
            RestoreCommand.class,
            "shrink",
            ShrinkCommand.class);

    private final List<LocalNode> nodes = new ArrayList<>();
    private final List<String> followed = new ArrayList<>();

    /** A command as a finding prints it. */
    record PrintedCommand(String text) {
        PrintedCommand with(String placeholder, Object value) {
            assertThat(text).contains(placeholder);
            return new PrintedCommand(text.replace(placeholder, value.toString()));
        }
    }

    /** A finding, with the arguments of the {@code doctor} that reported it. */
    record ReportedFinding(Finding finding, List<String> doctorArguments) {
        /** Returns the command that begins with {@code start}. It ends at a quote or with the advice. */
        PrintedCommand command(String start) {
            Matcher command = Pattern.compile(Pattern.quote(start) + "[^']*").matcher(finding.mend());
            assertThat(command.find()).as("%s in %s", start, finding).isTrue();
            return new PrintedCommand(command.group());
        }

        void awaitGone() {
            awaitFindings(
                    doctorArguments,
                    findings -> findings.stream()
                            .noneMatch(other -> other.name().equals(finding.name())
                                    || other.name().equals("no-answer")));
        }
    }

    /** Returns a server that is not started yet, and is stopped after the test. */
    LocalNode node(Path directory, String id) throws IOException {
        LocalNode node = new LocalNode(directory, id);
        nodes.add(node);
        return node;
    }

    /** Starts a cluster that is led by its first server. */
    List<LocalNode> cluster(Path directory, int size) throws IOException, InterruptedException {
        List<LocalNode> cluster = new ArrayList<>(List.of(node(directory, "n1")));
        LocalNode first = cluster.get(0);
        if (size == 1) {
            first.start(STEADY);
        } else {
            first.start(STEADY, LocalNode.peers(first));
        }
        while (cluster.size() < size) {
            LocalNode next = node(directory, "n" + (cluster.size() + 1));
            next.start(STEADY, "--join");
            first.balsa("member", "add", next.id + "=" + next.raft);
            cluster.add(next);
            first.awaitVoters(cluster.size());
        }
        return cluster;
    }

    static String endpoints(LocalNode... nodes) {
        return Stream.of(nodes).map(node -> "http://" + node.http).collect(Collectors.joining(",", "--endpoints=", ""));
    }

    /** Waits until {@code doctor} reports a finding with this name, and with {@code text} in its advice. */
    static ReportedFinding awaitFinding(String name, String text, String... doctorArguments) {
        Predicate<Finding> wanted =
                finding -> finding.name().equals(name) && finding.mend().contains(text);
        List<String> arguments = List.of(doctorArguments);
        List<Finding> findings = awaitFindings(arguments, all -> all.stream().anyMatch(wanted));
        return new ReportedFinding(findings.stream().filter(wanted).findFirst().orElseThrow(), arguments);
    }

    static List<Finding> awaitFindings(List<String> doctorArguments, Predicate<List<Finding>> condition) {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(LocalNode.WAIT_MAX)
                .until(() -> findings(doctorArguments), condition);
    }

    private static List<Finding> findings(List<String> doctorArguments) {
        LocalNode.Run run = execute(List.of("doctor", "--json", "--timeout=1m"), doctorArguments);
        JsonObject report = JsonObject.parse(run.output().getBytes(StandardCharsets.UTF_8));
        assertThat(report.has("findings")).as(run.output()).isTrue();
        return report.objects("findings").stream()
                .map(json -> new Finding(json.text("name"), json.text("where"), json.text("what"), json.text("mend")))
                .toList();
    }

    /**
     * Runs a printed command once, expects it to succeed, and returns its output.
     *
     * @param context the options that an operator's environment or working directory would supply
     */
    String follow(PrintedCommand command, String... context) throws IOException, InterruptedException {
        followed.add(command.text());
        if (command.text().startsWith("balsa ")) {
            return balsa(command.text().substring("balsa ".length()), context);
        }
        Process shell = new ProcessBuilder("sh", "-c", command.text())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    static String balsa(String words, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        if (all.stream().anyMatch(option -> option.startsWith("--endpoints"))) {
            all.add("--timeout=1m");
        }
        LocalNode.Run run = execute(List.of(words.split(" ")), all);
        assertThat(run.exit()).as("%s: %s", words, run.output()).isZero();
        return run.output();
    }

    private static LocalNode.Run execute(List<String> words, List<String> options) {
        String[] arguments = Stream.concat(words.stream(), options.stream()).toArray(String[]::new);
        return LocalNode.run(Balsa.commandLine(LOCAL_COMMANDS, arguments), arguments);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        nodes.forEach(LocalNode::stop);
        Follows claims = context.getRequiredTestMethod().getAnnotation(Follows.class);
        if (claims == null || context.getExecutionException().isPresent()) {
            return;
        }
        for (String claim : claims.value()) {
            String start = claim.substring(claim.indexOf(": ") + 2);
            followed.remove(followed.stream()
                    .filter(command -> command.startsWith(start))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the test did not follow " + claim)));
        }
    }
}
