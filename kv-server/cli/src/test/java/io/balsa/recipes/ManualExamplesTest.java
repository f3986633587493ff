package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.LeaderElection;
import io.balsa.client.ListQuery;
import io.balsa.client.Registration;
import io.balsa.client.Txn;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the long-running examples of the manual and the Javadoc through restarts and a shutdown. */
@Timeout(300)
final class ManualExamplesTest {
    @TempDir
    private Path directory;

    @Test
    void documentationShowsTheTestedCode() throws IOException {
        List<MatchResult> examples = Pattern.compile("(?s)// Example in ([^\n]+)(.*?)// End")
                .matcher(Files.readString(Path.of("cli/src/test/java/io/balsa/recipes/ManualExamples.java")))
                .results()
                .toList();
        assertThat(examples).isNotEmpty();
        for (MatchResult example : examples) {
            for (String file : example.group(1).split(" ", -1)) {
                Path page = Path.of(
                        file.endsWith(".md") ? "../docs/using" : "../kv-client/src/main/java/io/balsa/client", file);
                assertThat(withoutLayout(Files.readString(page)))
                        .withFailMessage("%s lacks this example:%s", file, example.group(2))
                        .contains(withoutLayout(example.group(2)));
            }
        }
    }

    private static String withoutLayout(String text) {
        return text.replaceAll("(?m)^ *\\*|\\s|@Override", "");
    }

    @Test
    @Tag("slow")
    void leaderLoopResumesAfterAnOutageAndStopsOnClose() throws Exception {
        try (RecipeServer server = new RecipeServer(directory);
                BalsaClient client = server.operator()) {
            ManualExamples application = new ManualExamples(client);
            LeaderElection election = application.leaderLoop();
            long first = awaitTermAfter(0, application);

            server.stop();
            eventually(() -> !election.isLeader());
            server.start();
            awaitTermAfter(first, application);

            assertThat(CompletableFuture.runAsync(election::close)).succeedsWithin(RecipeServer.LONG);
            eventually(() -> server.leases() == 0);
        }
    }

    @Test
    @Tag("slow")
    void checkedCandidateLeadsAgainAfterItsDatabaseAndTheClusterRestart() throws Exception {
        try (RecipeServer server = new RecipeServer(directory);
                BalsaClient client = server.operator()) {
            ManualExamples application = new ManualExamples(client);
            try (LeaderElection election = application.healthCheck()) {
                long first = awaitTermAfter(0, application);

                application.databaseEpoch.incrementAndGet();
                eventually(() -> election.leader().isEmpty());
                server.stop();
                application.databaseEpoch.incrementAndGet();
                server.start();
                awaitTermAfter(first, application);
            }
            eventually(() -> server.leases() == 0);
        }
    }

    @Test
    @Tag("slow")
    void preferredCandidateTakesOverAgainAfterItsDatabaseAndTheClusterRestart() throws Exception {
        try (RecipeServer server = new RecipeServer(directory)) {
            try (BalsaClient client = server.operator()) {
                ManualExamples favorite = new ManualExamples(client);
                ManualExamples standby = new ManualExamples(client);
                favorite.preferredCandidate("favorite", true);
                long first = awaitTermAfter(0, favorite);
                standby.preferredCandidate("standby", false);

                favorite.databaseEpoch.incrementAndGet();
                long second = awaitTermAfter(first, standby);
                server.stop();
                favorite.databaseEpoch.incrementAndGet();
                server.start();
                awaitTermAfter(second, favorite);
            }
            eventually(() -> server.leases() == 0);
        }
    }

    private static long awaitTermAfter(long fence, ManualExamples application) {
        eventually(() -> application.lastFence.get() > fence);
        return application.lastFence.get();
    }

    @Test
    @Tag("slow")
    void cacheAndItsListenerCatchUpOnChangesThatARestartHasDropped() throws Exception {
        try (RecipeServer server = new RecipeServer(directory);
                BalsaClient writer = server.operator();
                TcpProxy proxy = new TcpProxy(0, server.port)) {
            writer.put("app/old", "");
            try (BalsaClient client = server.client()
                    .endpoints("http://127.0.0.1:" + proxy.port())
                    .discovery(false)
                    .token(server.operatorToken)
                    .build()) {
                ManualExamples application = new ManualExamples(client);
                Supplier<String> color = application.cache();
                eventually(() -> application.painted.contains("gray"));

                proxy.cut(TcpProxy.Direction.FORWARD);
                server.stop();
                server.start();
                writer.commit(Txn.when().then(Txn.delete("app/old"), Txn.put("app/color", "red")));
                server.stop();
                server.start();
                proxy.heal();

                eventually(() -> application.painted.equals(List.of("gray", "red")));
                eventually(() -> color.get().equals("red"));
            }
            eventually(() -> server.waiters() == 0);
        }
    }

    @Test
    @Tag("slow")
    void registryListsInstancesAgainAfterTheirLeasesAreLostAndDropsClosedOnes() throws Exception {
        try (RecipeServer server = new RecipeServer(directory);
                BalsaClient client = server.operator()) {
            ManualExamples application = new ManualExamples(client);
            Supplier<List<String>> addresses = application.discover();
            Registration first = application.register("a:80");
            Registration second = application.register("b:80");
            eventually(() -> addresses.get().equals(List.of("a:80", "b:80")));

            // A restore removes all leases and their keys.
            server.backUpAndRestore();
            eventually(() -> client.count(ListQuery.prefix("services/")).keys() == 2);

            first.close();
            eventually(() -> addresses.get().equals(List.of("b:80")));
            second.close();
            eventually(() -> addresses.get().isEmpty());
        }
    }

    @Test
    @Tag("slow")
    void bulkWriteStaysWithinTheInFlightLimit() throws Exception {
        try (RecipeServer server = new RecipeServer(directory);
                BalsaClient client = server.client()
                        .token(server.operatorToken)
                        .inFlightMax(1_000)
                        .build()) {
            new ManualExamples(client)
                    .bulkWrite(IntStream.range(0, 5_000).boxed().collect(Collectors.toMap(i -> "bulk/" + i, i -> "v")));
            assertThat(client.count(ListQuery.prefix("bulk/")).keys()).isEqualTo(5_000);
        }
    }
}
