package io.balsa.benchmarks.load;

/** Is notified when the recorded part of a run begins and ends, so that it can sample resource usage. */
public interface Window {
    /** For runs whose resource usage is not needed. */
    Window IGNORED = new Window() {
        @Override
        public void begins() {}

        @Override
        public void ends() {}
    };

    void begins();

    void ends();
}
