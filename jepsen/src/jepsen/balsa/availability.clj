(ns jepsen.balsa.availability
  "Measures how long the cluster was unavailable. The workload's clients can block on a former leader, so their operations
  would exaggerate outages. The harness therefore sends separate probes to each server: writes of a dedicated key, with a
  short timeout."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv])
  (:import (java.util TreeMap)))

(def ^:private patience-ms 500)

(def ^:private patient-timeout-ms
  "The timeout of a probe that is marked :patient?. It is long, so that such probes can distinguish a slow cluster from an
  unavailable cluster."
  5000)

(defrecord Prober [server]
  client/Client
  (open! [client test node]
    (assoc client :server (db/probe-server test node)))

  (invoke! [_ _test {:keys [patient? value] :as op}]
    (binding [kv/*timeout-ms* (if patient? patient-timeout-ms patience-ms)]
      (kv/put! server "probe" (str value)))
    (assoc op :type :ok)))

(defn- served
  "Takes the successful probes, and returns a sorted map. For each probe's start time t, the map has the earliest completion
  time of all probes that started at or after t."
  ^TreeMap [probes]
  (let [served (TreeMap.)]
    (reduce (fn [earliest {:keys [time invoked]}]
              (let [earliest (min earliest time)]
                (.put served (:time invoked) earliest)
                earliest))
            Long/MAX_VALUE
            (sort-by (comp - :time :invoked) probes))
    served))

(defn- millis
  "Converts nanoseconds to whole milliseconds."
  [nanos]
  (quot nanos 1000000))

(defn- spread
  "Returns the count, median and maximum of the durations."
  [millis]
  (let [sorted (vec (sort millis))]
    {:count (count sorted), :median-ms (nth sorted (quot (count sorted) 2)), :max-ms (peek sorted)}))

(defn checker
  "Summarizes the probes. The result is :unknown if no probe succeeded, and otherwise valid. It contains:
    :longest-gap-ms      the longest time without a success, from the start of the first probe to the end of the last
    :served-again-after  for each kind of nemesis step, the time until a probe sent after the step succeeded
    :not-served-again    for each kind of nemesis step, how often probes were sent afterwards but none succeeded"
  [_test history]
  (let [probes (filter #(= :probe (:f %)) (history/completions history))
        successes (filter #(= :ok (:type %)) probes)
        sent (sort (map (comp :time :invoked) probes))
        last-sent (or (last sent) Long/MIN_VALUE)
        times (concat (take 1 sent) (sort (map :time successes)) (take-last 1 (sort (map :time probes))))
        served (served successes)
        waits (for [{:keys [f time done?]} (history/nemesis-ops history)
                    :when (and done? (<= time last-sent))]
                [f (some-> (.ceilingEntry served time) val (- time) millis)])]
    {:valid? (if (seq successes) true :unknown)
     :longest-gap-ms (millis (reduce max 0 (map - (rest times) times)))
     :served-again-after (update-vals (group-by first (filter second waits)) #(spread (map second %)))
     :not-served-again (frequencies (map first (remove second waits)))}))
