(ns jepsen.balsa.checker
  "Checkers are functions of a test and its history; what they return has :valid?, which is true, false or :unknown."
  (:require [jepsen.balsa.history :as history]))

(def ^:private ok-min
  "With fewer operations of a kind that took place, a run has shown nothing about it."
  10)

(defn merge-valid
  "One verdict of many: false beats :unknown, which beats true."
  [verdicts]
  (let [verdicts (set verdicts)]
    (cond
      (contains? verdicts false) false
      (= #{true} verdicts) true
      :else :unknown)))

(defn compose
  "A checker out of a map of them; its result has theirs by name."
  [checkers]
  (fn [test history]
    (let [results (update-vals checkers #(% test history))]
      (assoc results :valid? (merge-valid (map :valid? (vals results)))))))

(defn verdict
  "Returns a result with the figures and two examples of each kind of anomaly. Without any, it is valid if conclusive?."
  [conclusive? figures anomalies]
  (let [found (into {} (for [[kind examples] anomalies :when (seq examples)] [kind (vec (take 2 examples))]))]
    (merge {:valid? (cond (seq found) false conclusive? true :else :unknown)} figures found)))

(defn stats
  "Counts outcomes by kind of operation. Unknown unless each kind that the workload tried took place often enough."
  [_test history]
  (let [by-f (update-vals (group-by :f (remove #(= :probe (:f %)) (history/completions history)))
                          #(merge {:ok 0, :fail 0, :info 0} (frequencies (map :type %))))
        rare (keep (fn [[f {:keys [ok]}]] (when (< ok ok-min) f)) by-f)]
    (cond-> {:valid? (if (and (seq by-f) (empty? rare)) true :unknown)
             :by-f by-f}
      (seq rare) (assoc :why (str "fewer than " ok-min " :ok operations: " (vec rare))))))

(defn errors
  "Counts the workload's calls by outcome, and why operations had no answer. Says nothing about validity."
  [_test history]
  {:valid? true
   :calls (merge {:ok 0, :fail 0, :info 0} (frequencies (map :type (history/calls (remove #(= :probe (:f %)) history)))))
   :by-error (frequencies (keep :error (history/completions history)))})

(defn faults
  "Unknown unless each kind of fault that was asked for is shown to have happened, and the cluster is whole at the end.
  Invalid if a step itself found an anomaly."
  [{:keys [faults cut-short]} history]
  (let [done (filter :done? (history/nemesis-ops history))
        shown (set (map :f (filter (comp seq :proof) done)))
        missing (for [[fault steps] faults :when (not-any? shown steps)] fault)
        errors (keep :error done)]
    (cond-> {:valid? (cond (some :anomaly? done) false, (or (seq missing) (seq errors) cut-short) :unknown, :else true)
             :shown (frequencies (map :f (filter (comp seq :proof) done)))}
      (seq missing) (assoc :not-shown (vec missing))
      (seq errors) (assoc :errors (vec errors))
      cut-short (assoc :cut-short cut-short))))
