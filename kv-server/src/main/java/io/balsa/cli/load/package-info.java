/** What commands have in common that put load on a cluster: {@link io.balsa.cli.load.ScratchKeyspace}, the keys of their own that they leave no trace of. */
@NullMarked
package io.balsa.cli.load;

import org.jspecify.annotations.NullMarked;
