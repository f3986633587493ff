(ns jepsen.balsa.checker
  "Common checkers. A checker is a function of a test and its history. It returns a map whose :valid? is true, false or
  :unknown."
  (:require [clojure.string :as str]
            [jepsen.balsa.history :as history]))

(def ^:private ok-min
  "A run is inconclusive if any kind of operation succeeded fewer times than this."
  10)

(defn merge-valid
  "Merges verdicts: false takes precedence over :unknown, and :unknown over true."
  [verdicts]
  (let [verdicts (set verdicts)]
    (cond
      (contains? verdicts false) false
      (= #{true} verdicts) true
      :else :unknown)))

(defn compose
  "Combines a map of checkers into one checker. The combined result contains each checker's result under that checker's key,
  and the merged verdict as :valid?."
  [checkers]
  (fn [test history]
    (let [results (update-vals checkers #(% test history))]
      (assoc results :valid? (merge-valid (map :valid? (vals results)))))))

(defn verdict
  "Builds a checker result from `figures`, a map of statistics, and `anomalies`, a map from each kind of anomaly to its
  examples. Keeps up to two examples of each kind. The result is invalid if there is an example. Otherwise, the result is
  valid if conclusive? is true, and :unknown if not."
  [conclusive? figures anomalies]
  (let [found (into {} (for [[kind examples] anomalies :when (seq examples)] [kind (vec (take 2 examples))]))]
    (merge {:valid? (cond (seq found) false conclusive? true :else :unknown)} figures found)))

(defn stats
  "Counts the outcomes of each kind of operation, excluding availability probes. The result is valid if there are operations
  and each kind has at least ok-min successes. Otherwise, the result is :unknown."
  [_test history]
  (let [by-f (update-vals (group-by :f (remove #(= :probe (:f %)) (history/completions history)))
                          #(merge {:ok 0, :fail 0, :info 0} (frequencies (map :type %))))
        rare (for [[f {:keys [ok]}] by-f :when (< ok ok-min)] (str (name f) " has " ok))
        why (cond
              (empty? by-f) "no operation ran"
              (seq rare) (str "each type of operation needs " ok-min " successes, but " (str/join ", " (sort rare))))]
    (cond-> {:valid? (if why :unknown true), :by-f by-f}
      why (assoc :why why))))

(defn errors
  "Counts the workload's calls (its requests to the store), and those without a result. Also counts how many operations,
  including availability probes, ended with each kind of error. The result is always valid."
  [_test history]
  (let [outcomes (map :type (history/calls (remove #(= :probe (:f %)) history)))]
    {:valid? true
     :calls (merge {:total (count outcomes), :fail 0, :info 0} (frequencies (remove #{:ok} outcomes)))
     :by-error (frequencies (keep :error (history/completions history)))}))

(defn faults
  "Checks the nemesis operations. The result is invalid if one of them found an anomaly, such as an incomplete backup.
  Otherwise, the result is :unknown if a requested kind of fault has no :proof (evidence that the fault took effect), if a
  nemesis operation failed, or if the run was aborted."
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
