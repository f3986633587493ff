package io.balsa.benchmarks.load;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Generates keys and values like those of Kubernetes pods. The values are JSON of 2 to 8 KiB that mixes repeated field
 * names with random identifiers, so that a fast compressor shrinks them to less than half, as it does real pods.
 * Thread-safe.
 */
@SuppressWarnings("InlineFormatString") // The templates would bury the code that fills them.
public final class Pods {
    public static final String PREFIX = "/registry/pods/";
    /** The exclusive upper bound of the keys: the successor of {@link #PREFIX} in byte order. */
    public static final String END = "/registry/pods0";

    static final int BYTES_MIN = 2 << 10;
    static final int BYTES_MAX = 8 << 10;
    static final int MEAN_BYTES = (BYTES_MIN + BYTES_MAX) / 2;

    private static final int NAMESPACES = 50;
    private static final int TEMPLATES = 1_024;
    private static final long SEED = 20_261_228;

    private static final String BEFORE_UID = "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"uid\":\"";
    private static final String METADATA = """
            %s","name":"web-%s","namespace":"team-%d","creationTimestamp":"2026-03-14T09:26:53Z",\
            "labels":{"app.kubernetes.io/name":"web","pod-template-hash":"%s"},"ownerReferences":[{\
            "apiVersion":"apps/v1","kind":"ReplicaSet","uid":"%s","controller":true,"blockOwnerDeletion":true}]},\
            "spec":{"restartPolicy":"Always","dnsPolicy":"ClusterFirst","containers":[""";
    private static final String CONTAINER = """
            {"name":"app-%s","image":"registry.example/web@sha256:%s","imagePullPolicy":"IfNotPresent",\
            "ports":[{"containerPort":%d,"protocol":"TCP"}],"env":[{"name":"POD_NAME","valueFrom":{"fieldRef":{\
            "apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"CONFIG_HASH","value":"%s"}],\
            "resources":{"limits":{"memory":"%dMi"},"requests":{"cpu":"%dm"}},"volumeMounts":[{\
            "name":"kube-api-access-%s","readOnly":true,"mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}],\
            "terminationMessagePath":"/dev/termination-log","containerID":"containerd://%s"}""";
    private static final String TAIL = "]},\"status\":{\"phase\":\"Running\",\"qosClass\":\"Burstable\"}}";

    private final List<byte[]> templates;

    public Pods() {
        SplittableRandom random = new SplittableRandom(SEED);
        templates = Stream.generate(() -> pod(random))
                .filter(pod -> pod.length >= BYTES_MIN && pod.length <= BYTES_MAX)
                .limit(TEMPLATES)
                .toList();
    }

    public static String key(long number) {
        return PREFIX + "team-" + number % NAMESPACES + "/web-" + number;
    }

    /** Returns a value in a new array, with a UID that distinguishes it from all others. */
    public byte[] next() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] pod = templates.get(random.nextInt(TEMPLATES)).clone();
        byte[] uid = new UUID(random.nextLong(), random.nextLong()).toString().getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(uid, 0, pod, BEFORE_UID.length(), uid.length);
        return pod;
    }

    private static byte[] pod(SplittableRandom random) {
        StringBuilder json = new StringBuilder(BEFORE_UID);
        json.append(String.format(
                Locale.ROOT,
                METADATA,
                uid(random),
                hex(random, 8),
                random.nextInt(NAMESPACES),
                hex(random, 5),
                uid(random)));
        json.append(container(random));
        int bytes = random.nextInt(BYTES_MIN / 2, BYTES_MAX);
        while (json.length() < bytes) {
            json.append(',').append(container(random));
        }
        return json.append(TAIL).toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static String container(SplittableRandom random) {
        return String.format(
                Locale.ROOT,
                CONTAINER,
                hex(random, 3),
                hex(random, 32),
                random.nextInt(1024, 10_000),
                hex(random, 8),
                random.nextInt(64, 4096),
                random.nextInt(10, 2000),
                hex(random, 3),
                hex(random, 32));
    }

    private static UUID uid(SplittableRandom random) {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static String hex(SplittableRandom random, int bytes) {
        byte[] drawn = new byte[bytes];
        random.nextBytes(drawn);
        return HexFormat.of().formatHex(drawn);
    }
}
