(ns jepsen.balsa.signals
  "Pauses and resumes servers. A server can halt at any moment, for example on a planted bug. The checkers report that, so
  a signal that comes too late must not end the run."
  (:import (io.balsa.testkit ServerProcess)))

(defn- signal!
  "Calls send!, and returns whether the server was still alive to receive the signal."
  [^ServerProcess server send!]
  (try
    (send!)
    true
    (catch AssertionError failure
      (Thread/sleep 1000) ; The JVM learns of the exit a little later than the kernel.
      (if (.isAlive server) (throw failure) false))))

(defn pause!
  "Sends SIGSTOP. Returns false if the server has exited."
  [^ServerProcess server]
  (signal! server #(.pause server)))

(defn resume!
  "Sends SIGCONT. Returns false if the server has exited."
  [^ServerProcess server]
  (signal! server #(.resume server)))
