package io.balsa.spring;

import static io.balsa.spring.ConfigFiles.details;
import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;

/** The refresh of beans by {@code spring-cloud-context} after an imported file has changed. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@Tag("slow")
@Tag("each-version")
class ConfigRefreshIT {
    private final ConfigFiles files;
    private final Probe probe = new Probe();
    private final Checks checks = new Checks();
    private final Warnings warnings = new Warnings();

    ConfigRefreshIT(TestCluster cluster) {
        files = new ConfigFiles(cluster);
    }

    @ConfigurationProperties("db")
    public static class Database {
        private volatile int port;

        public int getPort() {
            return port;
        }

        public void setPort(int port) {
            this.port = port;
        }
    }

    static class Report {
        private final Runnable work;

        Report(Runnable work) {
            this.work = work;
        }

        @Scheduled(fixedDelayString = "${db.delay:20}")
        @LeaderOnly("${election}")
        public void run() {
            work.run();
        }
    }

    /** Reads the host and the port, with an action of the test between them. */
    static class Probe {
        volatile Runnable between = () -> {};
        volatile String reported = "";

        String read(Environment environment) {
            String host = environment.getProperty("db.host");
            between.run();
            return host + ":" + environment.getProperty("db.port");
        }
    }

    @ImportAutoConfiguration({
        PropertyPlaceholderAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    @EnableConfigurationProperties(Database.class)
    static class Beans {
        @Bean
        @RefreshScope
        Report report(Probe probe, Environment environment, @Value("${db.pool:1}") int pool) {
            String address = probe.read(environment);
            return new Report(() -> probe.reported = address);
        }
    }

    private Instance start() {
        return start("1h");
    }

    private Instance start(String warnAfter) {
        files.push("application.yml", "db: {host: db1, port: 5432}");
        return files.start(
                List.of(
                        "election=" + files.prefix,
                        "balsa.jobs.warn-after=" + warnAfter,
                        "balsa.health-check.interval=100ms",
                        "balsa.health-check.failure-threshold=1"),
                Beans.class,
                probe,
                warnings,
                checks);
    }

    static class Checks implements LeaderHealthCheck {
        final AtomicInteger passed = new AtomicInteger();

        @Override
        public boolean isHealthy(String election) {
            passed.incrementAndGet();
            return true;
        }
    }

    @ConfigurationProperties("db")
    public static class Login {
        private @Nullable String user;

        public void setUser(String user) {
            this.user = user;
        }

        /** Binding calls this only if some source might have a property below {@code db.principal}. */
        public X500Principal getPrincipal() {
            return new X500Principal(Objects.requireNonNull(user));
        }
    }

    @EnableConfigurationProperties(Login.class)
    static class WithLogin {}

    @Test
    void bindingCallsNoGetterThatNoPropertyMentions() {
        files.push("application.yml", "db.user: CN=orders");
        try (Instance instance = files.start(List.of(), WithLogin.class)) {
            assertThat(instance.context.getBean(Login.class).getPrincipal()).hasToString("CN=orders");
        }
    }

    @Test
    void aSlowRefreshKeepsTheLeadershipAndTheSchedule() throws Exception {
        try (Instance instance = start()) {
            LeadershipGainedEvent gained = instance.nextEvent(LeadershipGainedEvent.class);
            eventually(() -> probe.reported.equals("db1:5432"));
            warnings.messages.clear();
            probe.between = () -> {
                int before = checks.passed.get();
                eventually(() ->
                        checks.passed.get() > before + 15 || !gained.held().isAlive());
            };

            files.push("application.yml", "db: {host: db2, port: 6432}");
            assertThat(files.nextEvent().names()).containsExactly("db.host", "db.port");
            assertThat(instance.context.getBean(Database.class).getPort()).isEqualTo(6432);
            eventually(() -> probe.reported.equals("db2:6432"));
            assertThat(instance.recorder.events).isEmpty();
            assertThat(gained.held().isAlive()).isTrue();
            assertThat(details(instance)).doesNotContain("problems");
            assertThat(warnings.messages).noneMatch(message -> message.contains("is blocked"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jobOfARefreshedBeanKeepsRunningWithoutAnImport(boolean refreshesAll, TestCluster cluster) {
        List<String> properties = List.of(
                "balsa.endpoints=" + String.join(",", cluster.urls()), "election=" + files.prefix, "db.host=db1");
        try (Instance instance = new Instance(properties, Beans.class, probe)) {
            eventually(() -> probe.reported.equals("db1:null"));
            instance.context
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("changed", Map.of("db.port", "6432")));
            var scope = instance.context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class);
            if (refreshesAll) {
                scope.refreshAll();
            } else {
                scope.refresh("report");
            }
            eventually(() -> probe.reported.equals("db1:6432"));
        }
    }

    @Test
    void aRefreshThatHangsIsReportedAsABlockage() throws Exception {
        try (Instance instance = start("200ms")) {
            instance.nextEvent(LeadershipGainedEvent.class);
            warnings.messages.clear();
            probe.between = () ->
                    eventually(() -> warnings.messages.stream().anyMatch(message -> message.contains("runs nowhere")));
            files.push("application.yml", "db: {host: db2, port: 6432}");
            files.nextEvent();
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @ConfigurationProperties("pay")
    public static class Pay {
        private boolean dryRun;
        private int retries = 3;
        private List<String> hosts = List.of("default");
        private final List<String> tags = new ArrayList<>(List.of("default"));
        private final Map<String, String> headers = new HashMap<>();
        private final Map<String, Database> shards = new HashMap<>();
        private final Database primary = new Database();
        final List<Integer> assignedRetries = new ArrayList<>();

        public boolean isDryRun() {
            return dryRun;
        }

        public void setDryRun(boolean dryRun) {
            this.dryRun = dryRun;
        }

        public int getRetries() {
            return retries;
        }

        public void setRetries(int retries) {
            this.retries = retries;
            assignedRetries.add(retries);
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        public List<String> getTags() {
            return tags;
        }

        public Map<String, String> getHeaders() {
            return headers;
        }

        public Map<String, Database> getShards() {
            return shards;
        }

        public Database getPrimary() {
            return primary;
        }
    }

    @EnableConfigurationProperties(Pay.class)
    static class WithPay {}

    @Test
    void aRemovedValueReturnsToItsDefaultOrToThatOfALowerSource() throws Exception {
        files.push("application.yml", """
                pay:
                  dry-run: true
                  retries: 9
                  hosts: [a, b]
                  tags: [x]
                  headers: {kept: 1, Gone: 2, dotted.key: 3}
                  shards: {east.port: 1, west.port: 2}
                  primary.port: 5432
                """);
        try (Instance instance =
                files.start(List.of("election=" + files.prefix, "pay.retries=5"), Beans.class, WithPay.class, probe)) {
            files.push("application.yml", "pay: {headers.kept: 1, shards.east.port: 1}");
            files.nextEvent();
            Pay pay = instance.context.getBean(Pay.class);
            assertThat(pay.isDryRun()).isFalse();
            assertThat(pay.assignedRetries).containsOnly(9, 5).endsWith(5);
            assertThat(pay.getHosts()).containsExactly("default");
            assertThat(pay.getTags()).containsExactly("default");
            assertThat(pay.getHeaders()).containsOnlyKeys("kept");
            assertThat(pay.getShards()).containsOnlyKeys("east");
            assertThat(pay.getPrimary().getPort()).isZero();
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @ConfigurationProperties("mail")
    public static class Mail {
        private volatile String from = "default";

        public String getFrom() {
            return from;
        }

        public void setFrom(String from) {
            this.from = from;
        }

        @Async
        public void send() {}
    }

    @EnableAsync
    @EnableConfigurationProperties(Mail.class)
    static class WithProxiedMail {}

    @Test
    void everyPushReachesAProxiedBeanAndAllOthers() throws Exception {
        files.push("application.yml", "mail.from: first");
        try (Instance instance =
                files.start(List.of("election=" + files.prefix), Beans.class, WithProxiedMail.class, probe)) {
            Mail mail = instance.context.getBean(Mail.class);
            assertThat(AopUtils.isAopProxy(mail)).isTrue();
            for (int port = 1; port <= 3; port++) {
                pushPort(instance, port, "mail.from: sender" + port);
                assertThat(mail.getFrom()).isEqualTo("sender" + port);
            }
            pushPort(instance, 4, "");
            assertThat(mail.getFrom()).isEqualTo("default");
        }
    }

    @Test
    void everyPushReachesTheBeansAfterCreateBean() throws Exception {
        try (Instance instance = start()) {
            instance.context.getAutowireCapableBeanFactory().createBean(Mail.class);
            for (int port = 1; port <= 3; port++) {
                pushPort(instance, port, "");
            }
        }
    }

    @Test
    void aProxiedBeanWhoseClassIsNeverRefreshableKeepsARemovedValue() throws Exception {
        files.push("application.yml", "mail.from: first");
        List<String> properties =
                List.of("election=" + files.prefix, "spring.cloud.refresh.never-refreshable=" + Mail.class.getName());
        try (Instance instance = files.start(properties, Beans.class, WithProxiedMail.class, probe)) {
            pushPort(instance, 1, "");
            assertThat(instance.context.getBean(Mail.class).getFrom()).isEqualTo("first");
        }
    }

    private void pushPort(Instance instance, int port, String otherLines) throws InterruptedException {
        files.push("application.yml", "db.port: " + port + "\n" + otherLines);
        files.nextEvent();
        assertThat(instance.context.getBean(Database.class).getPort()).isEqualTo(port);
        assertThat(details(instance)).doesNotContain("problems");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springCloudsEventNamesTheChangedProperties(boolean bootstrap) throws Exception {
        files.push("application.yml", "db: {host: db1, port: 5432}");
        List<String> properties = List.of("election=" + files.prefix, "spring.cloud.bootstrap.enabled=" + bootstrap);
        try (Instance instance = files.start(properties, Beans.class, probe)) {
            List<Set<String>> keys = new CopyOnWriteArrayList<>();
            instance.context.addApplicationListener(event -> {
                if (event instanceof EnvironmentChangeEvent change) {
                    keys.add(change.getKeys());
                }
            });
            files.push("application.yml", "db: {host: db2, port: 5432}");
            files.nextEvent();
            assertThat(keys).containsExactly(Set.of("db.host"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db: {host: db2, port: hunter2}                  | property 'db.port'
            db: {host: db2, port: 6432, pool: hunter2}      | bean 'scopedTarget.report'
            db: {host: db2, port: 6432, delay: hunter2}     | bean 'scopedTarget.report'
            db: {host: db2, port: 6432, pool: '${hunter2}'} | bean 'scopedTarget.report'
            """)
    void aValueThatDoesNotBindCostsNoLeadership(String file, String place) throws Exception {
        try (Instance instance = start()) {
            LeadershipGainedEvent gained = instance.nextEvent(LeadershipGainedEvent.class);
            String remedies = "revert it, or restart the application";
            files.push("application.yml", file);
            eventually(() -> details(instance).contains("problems"));
            assertThat(details(instance))
                    .contains("does not bind", place, remedies)
                    .doesNotContain("hunter2");
            assertThat(warnings.messages.toString()).contains(place, remedies).doesNotContain("hunter2");
            assertThat(instance.resolve("${db.host}:${db.port}")).isEqualTo("db1:5432");
            assertThat(instance.context.getBean(Database.class).getPort()).isEqualTo(5432);
            int before = checks.passed.get();
            eventually(() -> checks.passed.get() > before + 15 || !gained.held().isAlive());
            probe.reported = "";
            eventually(() -> probe.reported.equals("db1:5432"));
            assertThat(instance.recorder.events).isEmpty();

            files.push("application.yml", "db: {host: db1, port: 6432}");
            assertThat(files.nextEvent().names()).containsExactly("db.port");
            assertThat(instance.context.getBean(Database.class).getPort()).isEqualTo(6432);
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @Test
    void aFailureThatNoNewValueExplainsDoesNotBlockTheChange() throws Exception {
        try (Instance instance = start()) {
            probe.between = () -> {
                throw new IllegalArgumentException("with any values");
            };
            files.push("application.yml", "db: {host: db2, port: 5432}");
            files.nextEvent();
            assertThat(instance.resolve("${db.host}")).isEqualTo("db2");
            assertThat(details(instance)).contains("the refresh failed");

            probe.between = () -> {
                probe.between = () -> {};
                throw new UncheckedIOException(new ConnectException("only once"));
            };
            files.push("application.yml", "db: {host: db3, port: 5432}");
            files.nextEvent();
            assertThat(instance.resolve("${db.host}")).isEqualTo("db3");

            probe.between = () -> {
                probe.between = () -> {};
                throw new UnresolvedAddressException();
            };
            files.push("application.yml", "db: {host: db4, port: 5432}");
            files.nextEvent();
            assertThat(instance.resolve("${db.host}")).isEqualTo("db4");
        }
    }
}
