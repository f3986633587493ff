(ns jepsen.balsa.health.liveness
  "Checks that writes succeed while a healthy majority exists. A majority is healthy if its servers have no fault and can all
  reach each other."
  (:require [clojure.set :as set]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.health.periods :as periods]))

(def ^:private outage-max
  "The longest acceptable outage. Replacing a leader usually takes about a tenth of this time."
  (* 10 periods/second-nanos))

(defn- too-long?
  "Returns whether the time span is longer than the longest acceptable outage."
  [{:keys [start end]}]
  (< outage-max (- end start)))

(defn- healthy-spans
  "Returns the time spans in which one majority was continuously healthy. `all` is the result of periods/periods. A span can
  cover several consecutive periods, so a series of short faults can also be checked."
  [all]
  (->> all
       (reduce (fn [spans {:keys [end epoch] :as period}]
                 (let [previous (peek spans)
                       majorities (periods/healthy-majorities period)
                       common (when (= epoch (:epoch previous)) (set/intersection majorities (:majorities previous)))]
                   (if (seq common)
                     (conj (pop spans) (assoc previous :end end :majorities common))
                     (conj spans (assoc period :majorities majorities)))))
               [])
       (filter (comp seq :majorities))))

(defn- gaps
  "Splits a time span at the completion of each successful probe write, and returns the parts."
  [probes {:keys [start end] :as span}]
  (let [successes (for [{:keys [type time]} probes :when (and (= :ok type) (< start time end))] time)]
    (for [[from to] (partition 2 1 (concat [start] successes [end]))]
      (assoc span :start from :end to))))

(defn- patient-probes
  "Returns the long-timeout probes that began and ended within a span. Short-timeout probes are omitted, since they can fail
  merely because the cluster is slow."
  [probes {:keys [start end]}]
  (filter #(and (:patient? %) (< start (:time (:invoked %))) (< (:time %) end)) probes))

(defn checker
  "Returns an invalid result if more than outage-max passed without a successful probe although a majority was healthy. Such
  a gap counts only if it contains a long-timeout probe. If there is no such gap, returns :unknown unless each kind of disk
  fault in the test was active in at least one checkable period. A period is checkable if it exceeds outage-max, has a
  healthy majority and contains a long-timeout probe."
  [test history]
  (let [probes (periods/probes history)
        all (periods/periods test history)
        judgeable? #(and (too-long? %) (seq (patient-probes probes %)))
        judged (filter judgeable? (healthy-spans all))
        all-gaps (mapcat #(gaps probes %) judged)
        coverage (periods/coverage test (filter #(and (judgeable? %) (seq (periods/healthy-majorities %))) all))]
    (checker/verdict (not (:not-judged coverage))
                     (assoc coverage
                            :judged (count judged)
                            :longest-gap-ms (quot (reduce max 0 (map #(- (:end %) (:start %)) all-gaps)) 1000000))
                     {:outages (for [{:keys [start end majorities] :as gap} (filter judgeable? all-gaps)]
                                 (assoc (periods/describe start end)
                                        :healthy (vec (sort (apply max-key count majorities)))
                                        :errors (frequencies (map :error (patient-probes probes gap)))))})))
