package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdKey;
import java.io.IOException;
import java.util.Arrays;

/** Receives the keys of two sorted sequences, matched by name. */
interface KeyComparison {
    void missing(EtcdKey expected) throws IOException;

    void extra(EtcdKey actual) throws IOException;

    void present(EtcdKey expected, EtcdKey actual) throws IOException;

    default void compare(EtcdKey.Cursor expectedKeys, EtcdKey.Cursor actualKeys) throws IOException {
        EtcdKey actual = actualKeys.next();
        for (EtcdKey expected = expectedKeys.next(); expected != null; expected = expectedKeys.next()) {
            while (actual != null && Arrays.compareUnsigned(actual.key(), expected.key()) < 0) {
                extra(actual);
                actual = actualKeys.next();
            }
            if (actual != null && Arrays.equals(actual.key(), expected.key())) {
                present(expected, actual);
                actual = actualKeys.next();
            } else {
                missing(expected);
            }
        }
        for (; actual != null; actual = actualKeys.next()) {
            extra(actual);
        }
    }
}
