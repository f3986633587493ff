(ns jepsen.balsa.health.liveness
  "Checks that writes succeed while a healthy majority exists."
  (:require [clojure.set :as set]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.health.periods :as periods]))

(def ^:private outage-max
  "The longest acceptable outage. Replacing a leader usually takes about a tenth of this time."
  (* 10 periods/second-nanos))

(defn- too-long?
  "Returns whether an outage of this span would be a violation."
  [{:keys [start end]}]
  (< outage-max (- end start)))

(defn- healthy-spans
  "Joins consecutive periods for as long as the same majority stays healthy, so that short faults are checked too."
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
  "Returns the parts of a span between its successful writes."
  [probes {:keys [start end] :as span}]
  (let [successes (for [{:keys [type time]} probes :when (and (= :ok type) (< start time end))] time)]
    (for [[from to] (partition 2 1 (concat [start] successes [end]))]
      (assoc span :start from :end to))))

(defn- patient-probes
  "Returns the probes with a long timeout that began and ended in a span. The others can fail from latency alone."
  [probes {:keys [start end]}]
  (filter #(and (:patient? %) (< start (:time (:invoked %))) (< (:time %) end)) probes))

(defn checker
  "Fails if no probe succeeded for too long although a majority was healthy. Otherwise, returns :unknown if a kind of disk
  fault was never checked."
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
