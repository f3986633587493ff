package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.MemoryState;
import io.balsa.kv.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OverlayStateTest {
    private final MemoryState stored = new MemoryState();
    private final OverlayState overlay = new OverlayState(stored, 1_000);

    @Test
    void scansMergeTheChangesAndTheStoredStateKeepsNone() {
        for (int key : new int[] {2, 4, 6}) {
            stored.put(bytes(key), bytes(0));
        }
        for (int key : new int[] {1, 3, 4, 7, 9}) {
            overlay.put(bytes(key), bytes(1));
        }
        overlay.remove(bytes(2));
        overlay.applied(1);

        assertThat(scan(overlay, false, 9)).containsExactly("1=1", "3=1", "4=1", "6=0", "7=1");
        assertThat(scan(overlay, true, 9)).containsExactly("7=1", "6=0", "4=1", "3=1", "1=1");
        assertThat(scan(overlay, false, 2)).containsExactly("1=1", "3=1");
        assertThat(overlay.get(bytes(2))).isNull();
        assertThat(scan(stored, false, 9)).containsExactly("2=0", "4=0", "6=0");
        assertThat(stored.lastApplied()).isZero();
    }

    @Test
    void onlyLiveChangesTakeCapacity() {
        overlay.put(bytes(1), new byte[1_000]);
        assertThat(overlay.hasCapacity()).isFalse();
        overlay.remove(bytes(1));
        assertThat(overlay.hasCapacity()).isTrue();
    }

    private static List<String> scan(State state, boolean reverse, int max) {
        List<String> seen = new ArrayList<>();
        state.scan(bytes(1), bytes(9), reverse, (key, value) -> seen.add(key[0] + "=" + value[0]) && seen.size() < max);
        return seen;
    }

    private static byte[] bytes(int value) {
        return new byte[] {(byte) value};
    }
}
