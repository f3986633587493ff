(ns jepsen.balsa.health.attribution
  "Checks that /v1/cluster reports each member's health correctly during a long fault. Only reports from a healthy majority
  are checked. A majority is healthy if its servers have no fault and can all reach each other."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.health.periods :as periods]
            [jepsen.balsa.history :as history]))

(def ^:private detection-time
  "How long the servers may take to detect a fault. Only writes reveal a disk fault, so this time starts at the first
  successful write after the cluster's state changed."
  (* 5 periods/second-nanos))

(def ^:private wrong-time-max (* 5 periods/second-nanos))
(def ^:private reports-min 4)

(def ^:private health-by-fault
  {:kill #{"down"}
   :pause #{"down"}
   :partition #{"down" "cut-off"}
   :slow-disk #{"slow" "behind"}
   :hung-disk #{"stuck"}})

(def ^:private health-without-fault
  "The acceptable health values for a server without an injected fault. On an overloaded machine, any server can be slow,
  lag, or miss the deadline of a health check."
  #{"up" "slow" "behind" "unknown"})

(defn- expectations
  "Returns a map from each node to its set of acceptable health values. The `observers` are the servers that report those
  values; each belongs to a healthy majority. Returns nil while a server is starting or a partition is partial. In those
  cases, the correct health depends on timing or on the current leader."
  [{:keys [cuts faults]} observers]
  (let [isolated (set (filter (fn [node] (every? #(and (cuts [node %]) (cuts [% node])) observers)) (keys faults)))
        complete (set (for [a isolated, b (remove isolated (keys faults)), cut [[a b] [b a]]] cut))]
    (when (and (= cuts complete) (not-any? :starting (vals faults)))
      (into {} (for [[node own] faults
                     :let [causes (cond-> own (isolated node) (conj :partition))]]
                 [node (if (seq causes) (set (mapcat health-by-fault causes)) health-without-fault)])))))

(defn- lasting?
  "Returns whether there are at least reports-min reports, and they span at least wrong-time-max. Shorter runs of wrong
  reports are tolerated."
  [reports]
  (and (<= reports-min (count reports))
       (<= wrong-time-max (- (:time (last reports)) (:time (first reports))))))

(defn- with-evidence
  "Adds :expected and :series to the period. :expected maps each node to its acceptable health values. :series has one
  sequence of health reports per server of a healthy majority. Returns nil if no majority is healthy, the expected health is
  uncertain, no write succeeded, or no server sent enough reports."
  [writes reports {:keys [start end] :as period}]
  (let [observers (into #{} cat (periods/healthy-majorities period))
        expected (when (seq observers) (expectations period observers))
        written (for [{:keys [time invoked]} writes :when (< start (:time invoked) time end)] time)]
    (when (and expected (seq written))
      (let [from (+ (first written) detection-time)
            to (last written)
            due (filter #(and (observers (:node %)) (<= from (:time %) to)) reports)]
        (when-let [series (seq (filter lasting? (vals (group-by :node due))))]
          (assoc period :expected expected :series series))))))

(defn- misattributions
  "Returns the period's violations. A violation is a run of consecutive wrong reports by one server about one member. The run
  must be long enough to satisfy lasting?."
  [{:keys [expected faults series]}]
  (for [reports series
        [node acceptable] expected
        :let [health #(get-in % [:value node])
              wrong? #(not (acceptable (health %)))]
        run (partition-by wrong? reports)
        :when (and (wrong? (first run)) (lasting? run))]
    (assoc (periods/describe (:time (first run)) (:time (last run)))
           :observer (:node (first run)) :server node :faults (faults node)
           :expected acceptable :reported (frequencies (map health run)))))

(defn checker
  "Checks the health reports in each period that is long enough and has enough evidence; see with-evidence. The result is
  invalid if a server kept reporting the wrong health for a member; see lasting?. Otherwise, it is valid if each kind of disk
  fault in the test was active in at least one of those periods, and :unknown if not."
  [test history]
  (let [writes (filter #(= :ok (:type %)) (periods/probes history))
        reports (filter #(= :health (:f %)) (history/observations history))
        judged (->> (periods/periods test history)
                    (filter #(< (+ detection-time wrong-time-max) (- (:end %) (:start %))))
                    (keep #(with-evidence writes reports %)))
        coverage (periods/coverage test judged)]
    (checker/verdict (not (:not-judged coverage))
                     (assoc coverage :judged (count judged))
                     {:misattributions (mapcat misattributions judged)})))
