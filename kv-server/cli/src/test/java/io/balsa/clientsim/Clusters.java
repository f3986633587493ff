package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.identity.Servers;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The real servers. Starting them is slow, so several seeds share them, each with its own key prefix. */
final class Clusters implements AutoCloseable {
    private static final String ALLOWED_HOST = "--allowed-hosts=" + Network.HOST;

    /** Keys whose value is the UUID of their cluster. */
    static final String PAGES = "pages/";

    static final int PAGE_KEYS = 12;

    /** The clients' own cluster. */
    final List<LocalNode> home = new ArrayList<>();

    /** The ports that the servers of {@link #home} advertise, and that the network controls. */
    final List<Integer> advertised = List.of(Ports.free(), Ports.free(), Ports.free());

    final LeaseTime leaseTime = new LeaseTime();

    private final Path directory;
    private final List<LocalNode> others = new ArrayList<>();
    private @Nullable LocalNode stranger;
    private @Nullable LocalNode leftover;

    Clusters(Path directory) throws IOException {
        this.directory = directory;
    }

    void startHome() throws Exception {
        for (int i = 1; i <= advertised.size(); i++) {
            home.add(new LocalNode(directory, "n" + i));
        }
        for (LocalNode node : home) {
            startMember(node);
        }
        home.forEach(LocalNode::awaitReady);
        writePages(home.get(0));
    }

    void startMember(LocalNode node) throws Exception {
        node.start(
                "--election-ms=700-1400",
                ALLOWED_HOST,
                LocalNode.peers(home.toArray(LocalNode[]::new)),
                advertise(home.indexOf(node)));
        leaseTime.control(node);
    }

    private String advertise(int index) {
        return "--advertise-http=http://127.0.0.1:" + advertised.get(index);
    }

    /** Returns the only server of an unrelated cluster. */
    LocalNode stranger() throws Exception {
        if (stranger == null) {
            stranger = startAlone(create("n1"));
        }
        return stranger;
    }

    /** Returns a server whose cluster has lost its majority. */
    LocalNode leftover() throws Exception {
        if (leftover == null) {
            LocalNode survivor = create("n1");
            LocalNode lost = create("n2");
            Servers.start(survivor, ALLOWED_HOST, LocalNode.peers(survivor, lost));
            Servers.start(lost, LocalNode.peers(survivor, lost));
            survivor.awaitReady();
            lost.kill();
            Servers.eventually(() -> assertThat(
                            Servers.send(survivor, "GET /v1/status", "").responseBody())
                    .contains("\"leader\":null"));
            leftover = survivor;
        }
        return leftover;
    }

    /** Restores a new backup of {@link #home}, and returns the new cluster's server. */
    LocalNode restored() throws Exception {
        LocalNode node = create("n1");
        Path backup = node.data.resolveSibling("backup");
        try (BalsaClient client = operator(home.get(0));
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }
        Servers.restore(node, backup.toString());
        return startAlone(node);
    }

    private LocalNode create(String id) throws IOException {
        LocalNode node = new LocalNode(directory.resolve("other" + others.size()), id);
        others.add(node);
        return node;
    }

    private LocalNode startAlone(LocalNode node) throws Exception {
        Servers.start(node, ALLOWED_HOST, advertise(0));
        leaseTime.control(node);
        node.awaitReady();
        writePages(node);
        return node;
    }

    private static void writePages(LocalNode node) {
        String uuid = Servers.uuid(node);
        try (BalsaClient client = operator(node)) {
            for (int i = 0; i < PAGE_KEYS; i++) {
                client.put(PAGES + i, uuid, CallOption.exactlyOnce());
            }
        }
    }

    /** Returns a client that uses real time, and bypasses the network. */
    static BalsaClient operator(LocalNode node) {
        return node.client().discovery(false).build();
    }

    @Override
    public void close() {
        home.forEach(LocalNode::kill);
        others.forEach(LocalNode::kill);
    }
}
