package io.balsa.client.internal.recipe;

import io.balsa.client.Key;
import io.balsa.client.Lease;
import io.balsa.client.Permit;
import io.balsa.client.internal.call.LeaseView;

/** A permit, backed by the lease of its key. */
record HeldPermit(Key key, Lease lease) implements Permit, LeaseView {}
