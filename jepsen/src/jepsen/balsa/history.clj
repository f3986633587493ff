(ns jepsen.balsa.history
  "What happened, in the order in which it happened: a vector of operations as Jepsen has them,

    {:index 7, :time 1203400000, :process 2, :type :invoke, :f :read, :value [\"r3\" nil]}

  with :type :invoke, then :ok (it took place), :fail (it did not, and will not) or :info (nobody knows). A completion also
  has :calls, the requests that it took; see jepsen.balsa.kv."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io])
  (:import (java.io PushbackReader)))

(def ^:private origin (System/nanoTime))

(defn now
  "Nanoseconds since this process began."
  ^long []
  (- (System/nanoTime) (long origin)))

(defn recorder
  "An empty history that many threads may record to."
  []
  (atom []))

(defn record!
  "Appends the operation with its :index and :time, and returns it so."
  [recorder op]
  (locking recorder
    (let [op (assoc op :index (count @recorder) :time (now))]
      (swap! recorder conj op)
      op)))

(defn client-ops
  "The history without what the nemesis and the observer did."
  [history]
  (remove (comp #{:nemesis :observer} :process) history))

(defn observations
  "Returns the records of jepsen.balsa.health.observer."
  [history]
  (filter #(= :observer (:process %)) history))

(defn nemesis-ops
  "What the nemesis did."
  [history]
  (filter #(= :nemesis (:process %)) history))

(defn completions
  "What became of the clients' operations, each with :invoked, its invocation. One that never ended comes as :info."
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
  "The time until which every operation that had begun has ended by now."
  [history]
  (transduce (comp (filter #(= :never-ended (:error %))) (map (comp :time :invoked)))
             min (:time (peek history) 0) (completions history)))

(defn calls
  "Every request of the history to the store."
  [history]
  (mapcat :calls history))

(defn write!
  "Writes the history as EDN, one operation a line."
  [file history]
  (with-open [out (io/writer file)]
    (binding [*out* out, *print-length* nil, *print-level* nil, *print-namespace-maps* false]
      (run! prn history))))

(defn read!
  "The history that write! has written."
  [file]
  (with-open [in (PushbackReader. (io/reader file))]
    (into [] (take-while #(not= ::end %)) (repeatedly #(edn/read {:eof ::end} in)))))
