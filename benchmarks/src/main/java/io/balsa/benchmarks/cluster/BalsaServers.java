package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs Balsa from its executable jar. */
public final class BalsaServers implements ServerKind {
    private static final Pattern LEADS = Pattern.compile("\"role\"\\s*:\\s*\"leader\"", Pattern.CASE_INSENSITIVE);
    private static final Pattern VERSION = Pattern.compile("-?\\d[-.\\w]*");

    private static final List<String> TIGHT = List.of("--preset", "lan");

    private final String name;
    private final Path jar;
    private final String java;
    private final List<String> javaOptions;
    private final List<String> arguments;
    private final Set<Feature> features;

    /** Features that are off by default. */
    public enum Feature {
        /** History with its default limits. */
        HISTORY,
        /** The etcd port, at {@link #etcdUrl}. It turns history on. */
        ETCD_PORT,
        /** Servers with {@link Certificates#balsaArguments} advertise HTTPS URLs, so that clients learn no others. */
        HTTPS_URLS
    }

    /**
     * Configures the servers.
     *
     * @param name distinguishes several Balsa builds in one comparison
     * @param java the Java executable
     * @param javaOptions the JVM flags, normally those of the launcher
     * @param arguments additional arguments for every server
     */
    public BalsaServers(String name, Path jar, String java, List<String> javaOptions, List<String> arguments) {
        this(name, jar, java, javaOptions, arguments, Set.of());
    }

    private BalsaServers(
            String name,
            Path jar,
            String java,
            List<String> javaOptions,
            List<String> arguments,
            Set<Feature> features) {
        this.name = name;
        this.jar = jar.toAbsolutePath();
        this.java = java;
        this.javaOptions = List.copyOf(javaOptions);
        this.arguments = List.copyOf(arguments);
        this.features = features;
    }

    /** Returns a copy with only this feature enabled. */
    public BalsaServers with(Feature feature) {
        return new BalsaServers(name, jar, java, javaOptions, arguments, Set.of(feature));
    }

    /** Returns the etcd API URL of a server that has {@link Feature#ETCD_PORT}. */
    public static String etcdUrl(Address member) {
        return "http://" + member.electionHostAndPort();
    }

    /** Returns the address in {@link #etcdUrl}. */
    public static InetSocketAddress etcdSocket(Address member) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), member.electionPort());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public @Nullable String missing() {
        return Files.isRegularFile(jar) ? null : jar + " not found; run mvn -B -q package -DskipTests";
    }

    @Override
    public String version() {
        String output = Shell.firstLine(List.of(java, "-jar", jar.toString(), "--version"));
        return VERSION.matcher(output).find() ? output.replaceFirst("^balsa ", "") : "unknown";
    }

    @Override
    public String options(Tuning tuning) {
        List<String> extra = extra(tuning);
        return String.join(" ", javaOptions) + (extra.isEmpty() ? "" : " … " + String.join(" ", extra));
    }

    private List<String> extra(Tuning tuning) {
        List<String> extra = new ArrayList<>(arguments);
        if (tuning == Tuning.TIGHT) {
            extra.addAll(TIGHT);
        }
        return extra;
    }

    @Override
    public List<String> prepare(Address self, List<Address> all, Tuning tuning) {
        List<String> command = new ArrayList<>();
        command.add(java);
        javaOptions.forEach(option -> command.add(withAbsoluteArchive(option)));
        command.addAll(List.of("-jar", jar.toString(), "server", "--id", self.id()));
        command.addAll(List.of("--data-dir", self.directory().resolve("data").toString()));
        command.addAll(List.of("--http", self.clientHostAndPort(), "--raft", raft(self)));
        command.addAll(List.of("--advertise-raft", raft(self)));
        command.add("--peers");
        command.add(all.stream().map(peer -> peer.id() + "=" + raft(peer)).collect(Collectors.joining(",")));
        command.addAll(extra(tuning));
        if (features.contains(Feature.ETCD_PORT)) {
            command.add("--etcd-port=" + self.electionPort());
        }
        if (features.contains(Feature.HTTPS_URLS)) {
            command.add("--advertise-http=https://" + self.clientHostAndPort());
        }
        return command;
    }

    @Override
    public boolean formCluster(List<Address> all, Tuning tuning) {
        return !features.contains(Feature.HISTORY)
                || !Http.put(all.getFirst().clientUrl() + "/v1/history", "{\"enabled\":true}")
                        .isEmpty();
    }

    private static String raft(Address member) {
        return Address.HOST + ":" + member.peerPort();
    }

    @Override
    public double watches(Address member) {
        return ServerMetrics.scrape(member).value("balsa_watches");
    }

    @Override
    public boolean isLeader(Address member) {
        return LEADS.matcher(Http.get(member.clientUrl() + "/v1/status", headers()))
                .find();
    }

    @Override
    public boolean canTransfer() {
        return true;
    }

    @Override
    public boolean transfer(Address leader, Address successor) {
        String target = "{\"target\":\"" + successor.id() + "\"}";
        return !Http.post(leader.clientUrl() + "/v1/cluster/leader", target).isEmpty();
    }

    @Override
    public boolean write(Address member) {
        return features.contains(Feature.ETCD_PORT)
                ? EtcdServers.write(etcdUrl(member))
                : !Http.put(member.clientUrl() + "/v1/kv/first", "1", headers()).isEmpty();
    }

    /** Returns the names and values of the headers that a request needs if the servers have a token or TLS. */
    private String[] headers() {
        for (String argument : arguments) {
            if (argument.startsWith("--operator-token=")) {
                try {
                    String token = Files.readString(Path.of(argument.substring(argument.indexOf('=') + 1)));
                    // A redirect would drop the token.
                    return new String[] {"Authorization", "Bearer " + token.strip(), "Raft-Forward", "true"};
                } catch (IOException unreadable) {
                    throw new UncheckedIOException(unreadable);
                }
            }
        }
        // A redirect would lead to an HTTPS URL.
        return features.contains(Feature.HTTPS_URLS) ? new String[] {"Raft-Forward", "true"} : new String[0];
    }

    /** Resolves the path of a class archive, because each server runs in its own directory. */
    private static String withAbsoluteArchive(String option) {
        String prefix = option.substring(0, option.indexOf('=') + 1);
        return prefix.equals("-XX:SharedArchiveFile=") || prefix.equals("-XX:AOTCache=")
                ? prefix + Path.of(option.substring(prefix.length())).toAbsolutePath()
                : option;
    }
}
