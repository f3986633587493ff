(ns jepsen.balsa.signals
  "Pauses and resumes servers. A server can exit at any moment, for example because of a planted bug. The checkers report
  such an exit, so a signal to a server that has just exited must not abort the run."
  (:import (io.balsa.testkit ServerProcess)))

(defn- signal!
  "Calls send! to signal the server. Returns true on success, and false if the server has exited. Rethrows the failure if the
  server is still alive."
  [^ServerProcess server send!]
  (try
    (send!)
    true
    (catch AssertionError failure
      (Thread/sleep 1000) ; Sending can fail because of an exit that isAlive does not report yet.
      (if (.isAlive server) (throw failure) false))))

(defn pause!
  "Sends SIGSTOP. Returns false if the server has exited."
  [^ServerProcess server]
  (signal! server #(.pause server)))

(defn resume!
  "Sends SIGCONT. Returns false if the server has exited."
  [^ServerProcess server]
  (signal! server #(.resume server)))
