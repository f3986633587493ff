(ns jepsen.balsa.history
  "Records and reads histories. A history is a vector of operations in Jepsen's format, in chronological order:

    {:index 7, :time 1203400000, :process 2, :type :invoke, :f :read, :value [\"r3\" nil]}

  Each :invoke is followed by a completion of :type :ok (took effect), :fail (did not and never will) or :info (unknown
  outcome). A completion also has :calls, which lists the operation's requests; see jepsen.balsa.kv."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io])
  (:import (java.io PushbackReader)))

(def ^:private origin (System/nanoTime))

(defn now
  "Returns the number of nanoseconds since the harness loaded this namespace. All times in a history use this clock."
  ^long []
  (- (System/nanoTime) (long origin)))

(defn recorder
  "Returns an atom that holds an empty history. Multiple threads can append to it with record!."
  []
  (atom []))

(defn record!
  "Adds an :index and a :time to the operation, and appends the result to the history. Returns the appended operation."
  [recorder op]
  (locking recorder
    (let [op (assoc op :index (count @recorder) :time (now))]
      (swap! recorder conj op)
      op)))

(defn client-ops
  "Returns the history without the records of the nemesis and the observer."
  [history]
  (remove (comp #{:nemesis :observer} :process) history))

(defn observations
  "Returns the records whose :process is :observer. They come from jepsen.balsa.health.observer and jepsen.balsa.crashes."
  [history]
  (filter #(= :observer (:process %)) history))

(defn nemesis-ops
  "Returns the records of the nemesis."
  [history]
  (filter #(= :nemesis (:process %)) history))

(defn completions
  "Returns the completions of all client operations, each with its invocation as :invoked. Operations that never completed
  are included as :info."
  [history]
  (loop [ops (client-ops history), open {}, done (transient [])]
    (if-let [op (first ops)]
      (if (= :invoke (:type op))
        (recur (rest ops) (assoc open (:process op) op) done)
        (recur (rest ops) (dissoc open (:process op)) (conj! done (assoc op :invoked (open (:process op))))))
      (into (persistent! done)
            (map #(assoc % :type :info :error :never-ended :invoked %))
            (sort-by :index (vals open))))))

(defn complete-until
  "Returns the time up to which the history is complete. This is the start of the earliest pending client operation. If no
  client operation is pending, it is the time of the last record."
  [history]
  (transduce (comp (filter #(= :never-ended (:error %))) (map (comp :time :invoked)))
             min (:time (peek history) 0) (completions history)))

(defn calls
  "Returns all calls (requests to the store) in the history."
  [history]
  (mapcat :calls history))

(defn write!
  "Writes the history as EDN, one operation per line."
  [file history]
  (with-open [out (io/writer file)]
    (binding [*out* out, *print-length* nil, *print-level* nil, *print-namespace-maps* false]
      (run! prn history))))

(defn read!
  "Reads a history from a file that write! created."
  [file]
  (with-open [in (PushbackReader. (io/reader file))]
    (into [] (take-while #(not= ::end %)) (repeatedly #(edn/read {:eof ::end} in)))))
