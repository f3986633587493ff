(ns jepsen.balsa.app.base
  "Shared code of the test applications. Each application uses the Java client in a separate process, and receives commands
  from the harness; see jepsen.balsa.program."
  (:require [clojure.edn :as edn])
  (:import (io.balsa.client BalsaClient BalsaException CallOption Consistency NotAppliedException)))

(defn options
  "Returns the call options as a Java array, for the client's varargs methods."
  ^"[Lio.balsa.client.CallOption;" [& chosen]
  (into-array CallOption chosen))

(defn connect
  "Returns a new client that connects to all of :urls, or to :url if :urls is absent. The optional :consistency is the name
  of the default Consistency for reads. If :without-sessions is true, the client's write sessions are disabled."
  ^BalsaClient [{:keys [url urls consistency without-sessions]}]
  (-> (BalsaClient/builder)
      (.endpoints ^"[Ljava.lang.String;" (into-array String (or urls [url])))
      (cond-> consistency (.consistency (Consistency/valueOf consistency))
              without-sessions (.writeSessions false))
      .build))

(defn outcome
  "Calls f and returns its result. If f throws a BalsaException, returns a map with the exception's code as :error. The map's
  :type is :fail if the request was certainly not applied, and otherwise :info."
  [f]
  (try
    (f)
    (catch BalsaException failure
      {:type (if (instance? NotAppliedException failure) :fail :info)
       :error (keyword (.code failure))})))

(defn spawn!
  "Runs f on a new daemon thread, and returns the thread. If f throws, the application exits, and the test therefore fails."
  ^Thread [f]
  (doto (Thread. ^Runnable #(try
                              (f)
                              (catch Throwable failure
                                (.printStackTrace failure)
                                (System/exit 1))))
    (.setDaemon true)
    .start))

(defn disturbed
  "Calls f on a new thread and returns its result. If the first argument has a :fault and f is still running after :after-ms,
  injects that fault: :interrupt interrupts f's thread, and :close calls close!."
  [{:keys [fault after-ms]} close! f]
  (let [result (promise)
        thread (spawn! #(deliver result (f)))]
    (when (and fault (not (deref result after-ms nil)))
      (case fault
        :interrupt (.interrupt thread)
        :close (close!)))
    @result))

(defn serve!
  "Reports that the application is ready. Then reads one [command argument] per line from standard input, and prints the
  result of (respond command argument). Exits the process when the input ends."
  [respond]
  (prn {:type :ok})
  (doseq [line (take-while some? (repeatedly read-line))
          :let [[command argument] (edn/read-string line)]]
    (prn (respond command argument)))
  (System/exit 0))
