(ns jepsen.balsa.health-test
  "Tests the liveness and attribution checkers on histories of 30 s."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.health.attribution :as attribution]
            [jepsen.balsa.health.liveness :as liveness]
            [jepsen.balsa.history :as history]))

(def ^:private nodes ["n1" "n2" "n3"])

(defn- nanos
  "Converts seconds to nanoseconds."
  [seconds]
  (long (* seconds 1e9)))

(defn- servers
  "Returns the state of servers with these faults. A node's name serves as its process ID."
  [faults]
  (into {} (for [node nodes] [node {:pid node, :faults (faults node #{})}])))

(defn- step
  "Returns the start and completion records of a nemesis operation at this time, after which the servers have these faults."
  [seconds f faults & {:as more}]
  (let [op {:process :nemesis, :type :info, :f f, :time (nanos seconds)}]
    [op (merge (update op :time inc) {:done? true, :servers (servers faults)} more)]))

(defn- writes
  "Returns the records of one :patient? (long-timeout) probe per second. The probes sent in seconds `from` through `to` time
  out, and the others succeed."
  [from to]
  (for [t (range 31)
        op [{:type :invoke, :time (nanos (+ t 0.1))}
            (assoc (if (<= from t to) {:type :info, :error :timeout} {:type :ok}) :time (nanos (+ t 0.2)))]]
    (assoc op :process t :f :probe :patient? true)))

(defn- reports
  "Returns a node's health reports, one for each second in (range from to). Each report shows all servers as up, except for
  the entries in the map `health`."
  [node from to health]
  (for [t (range from to)]
    {:process :observer, :type :info, :f :health, :node node, :pid node, :time (nanos t)
     :value (merge (zipmap nodes (repeat "up")) health)}))

(defn- run
  "Merges these sequences of records into a history, in which the cluster is initially healthy."
  [& parts]
  (sort-by :time (apply concat
                        [{:process :observer, :type :info, :f :initial-state, :time 0, :servers (servers {})}]
                        (mapcat #(reports % 0 1 {}) nodes)
                        parts)))

(defn- cut
  "Returns the records of a nemesis operation that partitions n1 from these nodes one second into the run."
  [& others]
  (step 1 :start-partition {} :value [:shape (mapcat (fn [other] [["n1" other] [other "n1"]]) others)]))

(def ^:private served (writes -1 -1))
(def ^:private outage (writes 1 30))
(def ^:private slow (step 1 :slow-down-disks {"n1" #{:slow-disk}}))
(def ^:private hung (step 1 :hang-disks {"n1" #{:hung-disk}}))
(def ^:private summary (juxt :valid? :judged))

(deftest an-outage-is-limited-to-ten-seconds
  (are [valid? from to] (= [valid? 1] (summary (liveness/checker {} (run slow (writes from to)))))
    true 2 9
    false 2 11
    false 0 11
    false 19 30)
  (is (= [{:from-ms 1200, :for-ms 11000, :healthy ["n2" "n3"], :errors {:timeout 10}}]
         (:outages (liveness/checker {} (run slow (writes 2 11)))))))

(deftest a-faulty-minority-does-not-excuse-an-outage
  (doseq [fault [[] slow hung (cut "n2") (cut "n2" "n3") (step 1 :kill {"n1" #{:kill}})]]
    (is (false? (:valid? (liveness/checker {} (run fault outage)))))))

(deftest short-faults-are-joined-only-while-the-same-majority-is-healthy
  (are [expected f faults]
       (= expected (summary (liveness/checker {} (run outage (mapcat #(step %1 f %2) (range 1 30 4) (cycle faults))))))
    [false 1] :hang-disks [{"n1" #{:hung-disk}} {}]
    [true 0] :hang-disks [{"n1" #{:hung-disk}} {"n2" #{:hung-disk}}]
    [true 0] :rolling-restart [{}]))

(deftest uncertain-periods-and-those-without-a-majority-are-not-judged
  (are [test part]
       (= [true 0]
          (summary (liveness/checker test (run part outage)))
          (summary (attribution/checker test (run part served (reports "n3" 1 30 {"n3" "down"})))))
    {} (step 1 :kill {"n1" #{:kill}, "n2" #{:slow-disk}})
    {} (concat (cut "n2" "n3") (step 2 :kill {"n2" #{:kill}}))
    {} (step 1 :start {} :servers (assoc-in (servers {"n1" #{:kill}}) ["n2" :pid] "has not responded"))
    {} (step 1 :remove-member {} :servers nil)
    {} (step 1 :slow-links {})
    {} (step 1 :kill {} :error "failed")
    {} (step 1 :pause {} :value ["n1"] :proof {})
    {} (take 1 (step 1 :rolling-restart {}))
    {} (for [t [9 18 27]] {:process :observer, :f :machine-stall, :since (nanos (- t 2)), :time (nanos t)})
    {:net "proxies", :faults {:member []}} (cut "n2" "n3")
    {} [{:process :observer, :f :server-failure, :time 0}]))

(deftest short-timeouts-do-not-prove-an-outage
  (is (= [true 0] (summary (liveness/checker {} (run (map #(dissoc % :patient?) outage)))))))

(deftest a-fault-must-be-reported-with-its-server-and-cause
  (are [valid? fault health] (= [valid? 1] (summary (attribution/checker {} (run fault served (reports "n2" 1 30 health)))))
    true slow {"n1" "slow"}
    true slow {"n1" "slow", "n2" "slow", "n3" "unknown"}
    false slow {}
    false slow {"n3" "slow"}
    false slow {"n1" "unknown"}
    true hung {"n1" "stuck"}
    false hung {"n1" "down"}
    false hung {"n1" "stuck", "n3" "cut-off"}
    true (step 1 :kill {"n1" #{:kill}}) {"n1" "down"}
    false (step 1 :kill {"n1" #{:kill}}) {"n1" "stuck"}
    true (cut "n2" "n3") {"n1" "down"}
    false (cut "n2" "n3") {}
    false [] {"n1" "down"}))

(deftest a-report-may-be-late-or-briefly-wrong
  (are [valid? from to]
       (= valid? (:valid? (attribution/checker {} (run hung served
                                                       (reports "n2" 1 from {"n1" "stuck"})
                                                       (reports "n2" from to {})
                                                       (reports "n2" to 30 {"n1" "stuck"})))))
    true 1 11
    false 1 13
    true 20 24
    false 20 27))

(deftest attribution-needs-writes-a-healthy-observer-and-a-complete-partition
  (are [history] (= [true 0] (summary (attribution/checker {} history)))
    (run hung outage (reports "n2" 1 30 {}))
    (run hung served (reports "n1" 1 30 {}))
    (run (cut "n2") served (reports "n3" 1 30 {"n2" "cut-off"}))))

(deftest each-disk-fault-must-be-judged
  (doseq [checker [liveness/checker attribution/checker]
          :let [history (run hung served (reports "n2" 1 30 {"n1" "stuck"}))]]
    (are [valid? faults ops] (= valid? (:valid? (checker {:faults (zipmap faults (repeat []))} ops)))
      true [:hung-disk] history
      :unknown [:hung-disk :slow-disk] history
      :unknown [:hung-disk] (run hung (step 4 :release-disks {}) served (reports "n2" 1 30 {}))
      :unknown [:hung-disk] (remove #(= :health (:f %)) history) ; As if requests to /v1/cluster were denied.
      true [:kill] outage))) ; A history without observations.

(deftest workloads-do-not-see-observations
  (is (empty? (history/completions (run)))))
