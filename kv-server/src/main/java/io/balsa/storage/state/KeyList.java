package io.balsa.storage.state;

import java.nio.ByteBuffer;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** Accesses the sorted key list within one transaction; see {@link KeyNode}. {@link DiskEntries} scans it. */
record KeyList(Dbi<ByteBuffer> dbi, StateLayout layout, Txn<ByteBuffer> txn) {
    void add(byte[] key) {
        KeyNode node = KeyNode.ROOT;
        byte[] row = node.row(key);
        while (KeyNode.isLink(row)) {
            if (!contains(row)) {
                put(row);
            }
            node = node.child(row);
            row = node.row(key);
        }
        put(row);
    }

    /** Removes a key, and the links to the nodes that become empty. */
    void remove(byte[] key) {
        remove(KeyNode.ROOT, key);
    }

    private void remove(KeyNode node, byte[] key) {
        byte[] row = node.row(key);
        if (KeyNode.isLink(row)) {
            KeyNode child = node.child(row);
            remove(child, key);
            if (!isEmpty(child)) {
                return;
            }
        }
        dbi.delete(txn, layout.storedKey(row));
    }

    /** Returns the number of rows that are links instead of keys. An intact list has one for each child node. */
    long links() {
        long children = 0;
        byte[] from = {StateLayout.LOCAL, StateLayout.CHILD_NODES};
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            while (cursor.get(layout.storedKey(from), GetOp.MDB_SET_RANGE)
                    && cursor.key().get(0) == StateLayout.LOCAL) {
                byte[] row = StateLayout.copyOf(cursor.key());
                layout.verifyRow(row, cursor.val());
                from = KeyNode.afterNode(row, KeyNode.CHILD_HEAD_BYTES);
                children++;
            }
        }
        return children;
    }

    private boolean isEmpty(KeyNode node) {
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            return !cursor.get(layout.storedKey(node.lowerBound(new byte[0])), GetOp.MDB_SET_RANGE)
                    || !node.contains(StateLayout.copyOf(cursor.key()));
        }
    }

    private boolean contains(byte[] row) {
        return dbi.get(txn, layout.storedKey(row)) != null;
    }

    private void put(byte[] row) {
        layout.writeRow(dbi.reserve(txn, layout.storedKey(row), StateLayout.CHECKSUM_BYTES), row);
    }
}
