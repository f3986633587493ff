(ns jepsen.balsa.availability
  "Measures how long the cluster was unavailable. The workload's clients can block on a former leader, so measuring their
  operations would overstate outages. The harness therefore sends separate probes to each server. A probe is a write to a
  dedicated key, and by default has a short timeout."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv])
  (:import (java.util TreeMap)))

(def ^:private patience-ms 500)

(def ^:private patient-timeout-ms
  "The timeout of a probe that is marked :patient?. The timeout is long so that these probes can distinguish a slow cluster
  from an unavailable cluster."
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
  "Takes the successful probes, and returns a sorted map. Each key is a probe's start time t. Its value is the earliest
  completion time among the probes that started at or after t."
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
    :longest-gap-ms      the longest interval during probing in which no probe succeeded
    :served-again-after  for each kind of nemesis step, the count, median and maximum of the recovery times. A recovery time
                         runs from the step to the first success among the probes that started after the step.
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
