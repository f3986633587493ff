package io.balsa.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.testkit.HttpProxy;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Listings show one revision with history off, for a user who can only read. One key moves between the first page and the
 * last before each request, so it always exists exactly once.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ListingTest {
    private static final int KEYS = 1_500;

    /** Lets a machine that is too slow for the rate write less, instead of building a backlog. */
    private static final int TRANSFERS_IN_FLIGHT_MAX = 20;

    private static final ListQuery ALL = ListQuery.prefix("d/");

    private Path directory;
    private RecipeServer server;
    private BalsaClient operator;
    private HttpProxy proxy;
    private BalsaClient reader;
    private boolean isFirst = true;
    private volatile Runnable beforeChanges = () -> {};

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        server = new RecipeServer(directory);
        operator = server.operator();
        operator.access().putRole(Role.named("reader").with("d/", Right.READ));
        operator.access().putUser("reader", List.of("reader"));
        String token = operator.access().newToken("reader").secret();
        Files.writeString(directory.resolve("token"), token);
        fill("d/m/", KEYS);
        operator.put("d/a", "THE-JOB");
        proxy = new HttpProxy((request, link) -> {
            if (request.target().contains("since=")) {
                beforeChanges.run();
            }
            if (request.path().equals("/v1/kv")) {
                move();
            }
            link.forward(server.port, request);
        });
        reader = server.client()
                .endpoints(proxy.url())
                .discovery(false)
                .token(token)
                .build();
    }

    @BeforeEach
    void reset() {
        beforeChanges = () -> {};
    }

    @AfterAll
    void stop() {
        reader.close();
        proxy.close();
        operator.close();
        server.close();
    }

    private void fill(String prefix, int keys) {
        IntStream.range(0, keys / 100)
                .mapToObj(part -> operator.commitAsync(Txn.when()
                        .then(IntStream.range(100 * part, 100 * part + 100)
                                .mapToObj(i -> Txn.put(prefix + (1_000_000 + i), "0"))
                                .toArray(TxnOperation[]::new))))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private synchronized void move() {
        operator.commit(
                Txn.when().then(Txn.delete(isFirst ? "d/a" : "d/z"), Txn.put(isFirst ? "d/z" : "d/a", "THE-JOB")));
        isFirst = !isFirst;
    }

    @Test
    void binaryPagesHaveTheSameEntriesAsJson() {
        operator.put(Key.of(new byte[] {'b', '/', -1}), new byte[] {0, -1});
        operator.put("b/empty", "old");
        operator.put("b/empty", "");
        operator.put("b/leased", "\"quoted\"", CallOption.ttl(Duration.ofHours(1)));
        ListQuery all = ListQuery.prefix("b/").withPageSize(2);
        for (ListQuery query : List.of(all, all.reversed(), all.withoutValues())) {
            assertThat(operator.list(query).toList())
                    .hasSize(3)
                    .isEqualTo(operator.scan(query).toList());
        }
    }

    @Test
    void listShowsTheLastRevisionInEveryFormWhereAScanDoesNot() {
        for (ListQuery query : List.of(
                ALL,
                ALL.reversed(),
                ALL.withoutValues().withPageSize(1_000),
                ListQuery.between("d/a", "d/m/1001400"))) {
            List<KeyValue> listed = reader.list(query).toList();

            assertThat(listed).isEqualTo(operator.scan(query).toList());
        }
        assertThat(reader.scan(ALL.withPageSize(1_000)).count()).isNotEqualTo(KEYS + 1);
    }

    @Test
    void commandsShowOneRevisionUnlessTheyScan() {
        assertThat(jobs(balsa("list", "d/"))).isOne();
        assertThat(jobs(balsa("list", "d/", "--reverse", "-o", "json"))).isOne();
        assertThat(balsa("export", "--prefix", "d/"))
                .contains("exported 1,501 keys at revision")
                .satisfies(export -> assertThat(jobs(export)).isOne());
        assertThat(jobs(balsa("list", "d/", "--scan"))).isNotEqualTo(1);
    }

    @Test
    void limitIsFilledAlthoughKeysAreDeletedMeanwhile() {
        AtomicBoolean isDeleted = new AtomicBoolean();
        beforeChanges = () -> {
            if (!isDeleted.getAndSet(true)) {
                operator.deletePrefix("d/m/10007");
            }
        };
        for (boolean reverse : List.of(false, true)) {
            isDeleted.set(false);

            String listed = balsa("list", "d/", "--keys-only", "--limit", "1200", "--reverse=" + reverse);

            assertThat(listed.lines())
                    .containsExactlyElementsOf(operator.scan(reverse ? ALL.reversed() : ALL)
                            .limit(1_200)
                            .map(entry -> entry.key().toString())
                            .toList());
            fill("d/m/", KEYS);
        }
    }

    @Test
    void listingThatOutlivesTheBufferStartsAgainWithALargerOne() throws Exception {
        server.stop(); // Shrinks the buffer.
        server.start();
        AtomicInteger requests = new AtomicInteger();
        beforeChanges = () -> {
            requests.incrementAndGet();
            IntStream.range(0, 6).forEach(i -> operator.put("other", new byte[1 << 20]));
        };

        assertThat(reader.list(ALL).toList()).isEqualTo(operator.scan(ALL).toList());
        assertThat(requests).hasValue(2);
    }

    @Test
    @Tag("extended")
    void hundredThousandKeysAreListedAndCountedUnderAThousandWritesASecond() {
        int keys = 100_100; // More than a server counts.
        fill("d/big/", keys);
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Object> writer = RecipeServer.inThread(() -> transferUntil(isDone, keys));
        try {
            for (int i = 0; i < 3; i++) {
                assertThat(reader.list(ListQuery.prefix("d/big/"))
                                .mapToLong(entry -> Long.parseLong(entry.valueText()))
                                .summaryStatistics())
                        .satisfies(balances -> assertThat(balances.getCount()).isEqualTo(keys))
                        .satisfies(balances -> assertThat(balances.getSum()).isZero());
            }
            assertThat(balsa("count", "d/").strip()).isEqualTo(String.valueOf(keys + KEYS + 1));
        } finally {
            isDone.set(true);
            writer.join();
            IntStream.rangeClosed(100, 110).forEach(part -> operator.deletePrefix("d/big/" + part));
        }
    }

    private Object transferUntil(AtomicBoolean isDone, int keys) {
        List<CompletableFuture<?>> transfers = new ArrayList<>();
        long start = System.nanoTime();
        for (int i = 0; !isDone.get(); i++) {
            LockSupport.parkNanos(start + i * 1_000_000L - System.nanoTime());
            if (i >= TRANSFERS_IN_FLIGHT_MAX) {
                transfers.get(i - TRANSFERS_IN_FLIGHT_MAX).join();
            }
            int from = (int) (i * 7_919L % keys);
            transfers.add(operator.commitAsync(Txn.when()
                    .then(
                            Txn.increment("d/big/" + (1_000_000 + from), -1),
                            Txn.increment("d/big/" + (1_000_000 + (from + keys / 2) % keys), 1))));
        }
        transfers.forEach(CompletableFuture::join);
        return transfers;
    }

    private static long jobs(String output) {
        return output.lines().filter(line -> line.contains("THE-JOB")).count();
    }

    private String balsa(String... command) {
        String[] arguments = Stream.concat(
                        Stream.of(command),
                        Stream.of(
                                "--endpoints",
                                proxy.url(),
                                "--timeout",
                                "1m",
                                "--token-file",
                                directory.resolve("token").toString()))
                .toArray(String[]::new);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(bytes, true, UTF_8);
        int exit =
                Balsa.commandLine(InputStream.nullInputStream(), output, output).execute(arguments);
        assertThat(exit).as(() -> bytes.toString(UTF_8)).isZero();
        return bytes.toString(UTF_8);
    }
}
