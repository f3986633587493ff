package io.balsa.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IVersionProvider;

/** Provides the version from the jar's manifest, and the commit that the build recorded. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
        Properties git = new Properties();
        try (InputStream recorded = Version.class.getResourceAsStream("commit.properties")) {
            if (recorded != null) {
                git.load(recorded);
            }
        }
        return new String[] {describe(Version.class.getPackage().getImplementationVersion(), git)};
    }

    static String describe(@Nullable String version, Properties git) {
        if (version == null) {
            return "balsa (development build)";
        }
        String commit = git.getProperty("git.commit.id.abbrev");
        String modified = Boolean.parseBoolean(git.getProperty("git.dirty")) ? ", modified" : "";
        return "balsa " + version + (commit == null ? "" : " (commit " + commit + modified + ")");
    }
}
