import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;

/** An agent that makes JUnit and Balsa see macOS. Changing {@code os.name} itself would select the wrong native libraries. */
public final class LikeMacos implements ClassFileTransformer {
    /** As long as the name that it replaces, so the class file stays valid. */
    private static final String PROPERTY = "os.like";

    public static void premain(String options, Instrumentation instrumentation) {
        System.setProperty(PROPERTY, "Mac OS X");
        instrumentation.addTransformer(new LikeMacos());
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
        return "org/junit/jupiter/api/condition/OS".equals(name) || "io/balsa/base/platform/Platform".equals(name)
                ? new String(bytes, ISO_8859_1).replace("os.name", PROPERTY).getBytes(ISO_8859_1)
                : null;
    }
}
