package io.balsa.kv;

import java.nio.ByteBuffer;

/** One thing that a {@link Command.Txn} does; it sees what those before it did. */
public sealed interface TxnOperation {
    Key key();

    /** Calls the handler's method for this kind of operation. */
    <R> R giveTo(Handler<R> handler);

    /** Whether it changes its key; only one operation of a branch may. */
    boolean writes();

    /** Whether it may make the state larger. */
    boolean grows();

    /**
     * Sets the key's value.
     *
     * @param value read-only, position 0 to limit
     * @param lease the one with which the key ends; 0: none
     */
    record Put(Key key, ByteBuffer value, long lease) implements TxnOperation {
        public Put {
            if (lease < 0) {
                throw new IllegalArgumentException("a lease ID must be a positive number, got " + lease);
            }
        }

        public Put(Key key, ByteBuffer value) {
            this(key, value, 0);
        }

        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onPut(this);
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean grows() {
            return true;
        }
    }

    /** Removes the key; nothing happens when it does not exist. */
    record Delete(Key key) implements TxnOperation {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onDelete(this);
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean grows() {
            return false;
        }
    }

    /** Reads the key. */
    record Get(Key key) implements TxnOperation {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onGet(this);
        }

        @Override
        public boolean writes() {
            return false;
        }

        @Override
        public boolean grows() {
            return false;
        }
    }

    /** Adds {@code by} to the number in the key's value, which is 0 where there is no key; see {@code Counter}. */
    record Increment(Key key, long by) implements TxnOperation {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onIncrement(this);
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean grows() {
            return true;
        }
    }

    /** One method per kind of operation. */
    interface Handler<R> {
        R onPut(Put put);

        R onDelete(Delete delete);

        R onGet(Get get);

        R onIncrement(Increment increment);
    }
}
