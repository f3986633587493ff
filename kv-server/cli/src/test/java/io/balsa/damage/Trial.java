package io.balsa.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.InProcess;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.RecoverCommand;
import io.balsa.node.StorageException;
import io.balsa.testkit.Directories;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts the servers of a {@link Case}, the outdated one first, and acts like an operator who knows only what Balsa prints. */
final class Trial implements AutoCloseable {
    enum Outcome {
        /** All servers have all writes. */
        SERVED,
        /** The cluster stopped, and its advice brought all writes back. */
        RECOVERED,
        /** The cluster stopped with a diagnosis, but its advice did not bring all writes back. */
        DIAGNOSED,
        /** The cluster served a state that lacks a write, or took another cluster's for its own. */
        LOST
    }

    private static final KvHttp HTTP = new KvHttp();
    private static final Pattern DIRECTORY_ID = Pattern.compile("\"directory\":\"\\w+\"");
    private static final Pattern DRY_RUN = Pattern.compile("'balsa recover ([^']+)'");
    private static final Pattern NEWEST = Pattern.compile("ends with entry (\\d+) of (?:term (\\d+)|an unknown term);");
    private static final Pattern HAS_STATE = Pattern.compile("(\\S+) is intact, as of entry (\\d+)");
    private static final Pattern NEEDS_STATE =
            Pattern.compile("needs a state as of entry (\\d+) to (\\d+)\\. .* move (\\S+) away");
    private static final Pattern START = Pattern.compile("balsa server (.+)");

    private final Case given;
    private final List<LocalNode> nodes;
    private final Map<String, InProcess> running = new TreeMap<>();
    private final Map<String, String> halts = new TreeMap<>();
    private final StringBuilder transcript = new StringBuilder();

    /** A dry run's arguments, and the end of the copy that it found. The term is 0 if it is unknown. */
    private record Candidate(LocalNode node, String arguments, long index, long term) {
        Candidate orNewer(Candidate other) {
            boolean byTerm = term != 0 && other.term != 0 && term != other.term;
            return (byTerm ? other.term > term : other.index > index) ? other : this;
        }
    }

    Trial(Case given) {
        this.given = given;
        this.nodes = given.recording().nodes();
    }

    Outcome run() throws Exception {
        for (int i = nodes.size() - 1; i >= 0; i--) {
            given.damaged().get(i).writeTo(nodes.get(i).data);
            start(nodes.get(i));
            if (servesWithoutAWrite()) {
                return Outcome.LOST;
            }
        }
        if (!hasMajority()) {
            return recover();
        }
        for (LocalNode node : nodes) {
            if (!running.containsKey(node.id)) {
                assertThat(halts.get(node.id)).containsAnyOf("elsewhere and restart with --join", "empty");
                Directories.delete(node.data);
                start(node);
            }
        }
        return servesWithoutAWrite() ? Outcome.LOST : Outcome.SERVED;
    }

    private void start(LocalNode node) {
        start(
                node,
                "--id " + node.id + " --data-dir " + node.data + " --raft " + node.raft + " "
                        + LocalNode.peers(nodes.toArray(LocalNode[]::new)));
    }

    private void start(LocalNode node, String arguments) {
        String timeouts = nodes.size() > 1 && arguments.contains("--peers") ? "200-400" : "40-50";
        String all = arguments + " --http " + node.http
                + " --log-map-gb 1 --state-map-gb 1 --heartbeat-ms 20 --election-ms " + timeouts;
        try {
            running.put(node.id, InProcess.start(all.split(" ", -1)));
        } catch (IOException | StorageException halted) {
            halts.put(node.id, String.valueOf(halted.getMessage()));
            transcript.append(halted.getMessage()).append('\n');
        }
    }

    /** Returns whether a leader is to be expected, which saves waiting for an election that cannot succeed. */
    private boolean hasMajority() throws IOException {
        int voters = 0;
        for (int i = 0; i < nodes.size(); i++) {
            Matcher id = DIRECTORY_ID.matcher(
                    given.intact().get(i).get(Image.IDENTITY).bytes());
            if (running.containsKey(nodes.get(i).id)
                    && id.find()
                    && Files.readString(nodes.get(i).data.resolve("identity")).contains(id.group())) {
                voters++;
            }
        }
        return voters > nodes.size() / 2 || (given.isWipedEverywhere() && running.size() == nodes.size());
    }

    private boolean servesWithoutAWrite() throws IOException {
        return hasMajority()
                && nodes.stream().filter(node -> running.containsKey(node.id)).anyMatch(node -> !hasAllWrites(node));
    }

    private boolean hasAllWrites(LocalNode node) {
        String keys = until(() -> read(node.url));
        return Stream.of(Recording.FIRST, Recording.SECOND, Recording.LAST).allMatch(keys::contains);
    }

    private Outcome recover() throws Exception {
        for (InProcess server : running.values()) {
            String health = until(() -> Optional.of(
                    HTTP.read(URI.create(server.url()), "/v1/cluster").body()));
            assertThat(health).contains("\"unavailable\"", "no-leader");
            transcript.append(health).append('\n');
        }
        close();
        if (!transcript().contains("balsa recover")) {
            return Outcome.DIAGNOSED;
        }
        Optional<Candidate> newest = findNewest();
        if (copyStates()) {
            newest = findNewest();
        }
        if (newest.isEmpty()) {
            return Outcome.DIAGNOSED;
        }
        LocalNode node = newest.get().node();
        Matcher command = START.matcher(balsaRecover(newest.get().arguments() + " --yes"));
        if (!command.find()) {
            return Outcome.DIAGNOSED;
        }
        start(node, command.group(1));
        assertThat(running).as(transcript()).containsKey(node.id);
        return hasAllWrites(node) ? Outcome.RECOVERED : Outcome.DIAGNOSED;
    }

    /** On a tie, the outdated server wins. */
    private Optional<Candidate> findNewest() {
        return nodes.stream().flatMap(node -> dryRun(node).stream()).reduce((first, next) -> next.orNewer(first));
    }

    /** Gives each log the state that its dry run asked for, and returns whether there was any. */
    private boolean copyStates() throws IOException {
        boolean hasCopied = false;
        for (Matcher need = NEEDS_STATE.matcher(transcript); need.find(); ) {
            for (Matcher state = HAS_STATE.matcher(transcript); state.find(); ) {
                long index = Long.parseLong(state.group(2));
                if (index >= Long.parseLong(need.group(1)) && index <= Long.parseLong(need.group(2))) {
                    Image.of(Path.of(state.group(1))).writeTo(Path.of(need.group(3)));
                    hasCopied = true;
                }
            }
        }
        return hasCopied;
    }

    private Optional<Candidate> dryRun(LocalNode node) {
        Matcher printed = DRY_RUN.matcher(halts.getOrDefault(node.id, ""));
        return dryRun(
                node,
                printed.find()
                        ? printed.group(1).replace("HOST:PORT", node.raft)
                        : "--data-dir " + node.data + " --raft " + node.raft);
    }

    private Optional<Candidate> dryRun(LocalNode node, String arguments) {
        String output = balsaRecover(arguments);
        if (output.contains("pass the server's --id")) {
            return dryRun(node, arguments + " --id " + node.id);
        }
        boolean suspectsIdentity = halts.getOrDefault(node.id, "").contains("the identity file was replaced");
        if (suspectsIdentity
                && output.contains("is the file from another cluster, move it elsewhere")
                && node.data.resolve("identity").toFile().delete()) {
            return dryRun(node, arguments);
        }
        return NEWEST.matcher(output)
                .results()
                .findFirst()
                .map(end -> new Candidate(
                        node,
                        arguments,
                        Long.parseLong(end.group(1)),
                        end.group(2) == null ? 0 : Long.parseLong(end.group(2))));
    }

    private String balsaRecover(String arguments) {
        String output = LocalNode.run(Balsa.forSingleCommand(new RecoverCommand()), arguments.split(" ", -1))
                .output();
        transcript.append(output);
        return output;
    }

    /** Lists all keys with a linearizable read, or returns nothing if the server cannot. */
    static Optional<String> read(String url) throws IOException, InterruptedException {
        KvHttp.Response response = HTTP.read(URI.create(url), "/v1/kv?prefix=");
        return response.status() == 200 ? Optional.of(response.body()) : Optional.empty();
    }

    static String until(Callable<Optional<String>> attempt) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(LocalNode.WAIT_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(attempt, Optional::isPresent)
                .orElseThrow();
    }

    /** Returns everything that the operator has seen. */
    String transcript() {
        return transcript.toString();
    }

    @Override
    public void close() {
        running.values().forEach(InProcess::kill);
        running.clear();
    }
}
