(ns jepsen.balsa.jetcd-test
  "Tests the checkers of the jetcd workloads."
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.etcd.exclusion :as exclusion]
            [jepsen.balsa.etcd.watchers :as watchers]
            [jepsen.balsa.histories :as histories]))

(defn- anomalies
  "Returns the kinds of anomalies in a result."
  [result]
  (set (for [[kind examples] result :when (vector? examples)] kind)))

(defn- holder
  "Returns an operation that held the lock in this interval. By default, one attempt to acquire the lock timed out
  (:abandoned), and one repeated call failed while the lock was held (:repeated)."
  ([from to]
   (holder from to {}))
  ([from to {:keys [lock abandoned] :or {lock "a", abandoned [:deadline-exceeded]} :as more}]
   [:ok :hold lock {:abandoned abandoned
                    :held (merge {:from from, :to to, :revision from, :repeated 1, :kept? true} more)}]))

(deftest holders-in-turn-are-valid
  (is (true? (:valid? (exclusion/checker {} (histories/together (holder 30 40) (holder 10 20) (holder 20 30)
                                                                (holder 15 35 {:lock "b"})
                                                                [:fail :hold "a" {:abandoned [:unavailable]}]))))))

(deftest a-run-without-retries-or-repetitions-is-inconclusive
  (doseq [more [{:abandoned []} {:repeated 0}]]
    (is (= :unknown (:valid? (exclusion/checker {} (apply histories/together (map #(holder % (inc %) more) (range 9)))))))))

(deftest each-violation-of-exclusion-is-found
  (doseq [[kind & ops] [[:two-holders (holder 10 20) (holder 19 30)]
                        [:two-holders (holder 10 90) (holder 20 30)]
                        [:revision-not-increasing (holder 10 20) (holder 30 40 {:revision 10})]
                        [:released-without-unlock (holder 10 20 {:kept? false})]]
          :let [result (exclusion/checker {} (apply histories/together ops))]]
    (is (false? (:valid? result)))
    (is (= #{kind} (anomalies result)))))

(deftest only-the-real-etcd-is-excused-and-only-after-an-abandoned-wait
  (let [check #(anomalies (exclusion/checker %1 %2))
        etcd {:etcd "/usr/bin/etcd"}
        both #{:two-holders :released-without-unlock}
        deposed (holder 10 30 {:kept? false})]
    (is (= #{} (check etcd (histories/together deposed (holder 20 40)))))
    (is (= both (check {} (histories/together deposed (holder 20 40)))))
    (testing "the first call was granted"
      (is (= both (check etcd (histories/together (holder 10 30 {:kept? false, :abandoned []}) (holder 20 40))))))
    (testing "no other operation was in the queue"
      (is (= #{:released-without-unlock} (check etcd (histories/in-turn (holder 0 1) deposed)))))))

(deftest the-real-etcd-is-excused-for-any-abandoned-campaign
  (let [check #(anomalies (exclusion/checker %1 (histories/in-turn (holder 10 30 (assoc %2 :kept? false)))))
        election {:workload "jetcd-election"}
        in-etcd (assoc election :etcd "/usr/bin/etcd")]
    (is (= #{} (check in-etcd {:abandoned []}) (check in-etcd {:repeated 0})))
    (is (= #{:released-without-unlock} (check in-etcd {:abandoned [], :repeated 0}) (check election {})))))

(defn- watched
  "Returns the checker's result for a history with acknowledged writes at revisions 2 to 4, and a single watcher. Each of the
  `logs` is the list of entries that one poll of that watcher returned."
  [test & logs]
  (watchers/checker test (apply histories/in-turn
                                (concat (for [revision [2 3 4]] [:ok :write (str revision) {:revision revision}])
                                        (for [log (butlast logs)] [:ok :poll nil {:watcher 1, :log log}])
                                        [[:ok :poll nil {:watcher 1, :log (last logs), :through 4}]]))))

(defn- events
  "Returns the events of these revisions."
  [& revisions]
  (mapv (fn [revision] [:event revision (str revision)]) revisions))

(def ^:private resumption [[:error :unavailable] [:created 4]])

(deftest a-resumed-watch-is-valid
  (let [restarts {:faults {:restart []}}]
    (is (true? (:valid? (watched restarts [[:created 1]] (events 2) resumption (events 3 4)))))
    (is (= :unknown (:valid? (watched restarts [[:created 1]] (events 2 3 4)))))))

(deftest each-violation-of-a-watch-is-found
  (doseq [[kind & logs] [[:ended (events 2) [[:error :no-leader] [:ended]]]
                         [:ended [[:ended]]]
                         [:stalled (events 2 3)]
                         [:missed (events 2) resumption (events 4)]
                         [:missed (events 3 4)]
                         [:out-of-order (events 2 3) resumption (events 3 4)]
                         [:out-of-order (events 2 4 3)]
                         [:wrong-values (events 2 3) [[:event 4 "other"]]]]
          :let [result (apply watched {} logs)]]
    (is (false? (:valid? result)))
    (is (= #{kind} (anomalies result)))))

(deftest a-write-that-only-another-watcher-saw-must-not-be-missed
  (is (= #{:missed} (anomalies (watchers/checker {} (histories/in-turn [:info :write "3"]
                                                                       [:ok :poll nil {:watcher 1, :log (events 2 3 4)}]
                                                                       [:ok :poll nil {:watcher 2, :log (events 2 4)}]))))))

(deftest only-the-events-that-jetcd-skips-are-excused
  (is (true? (:valid? (watched {} (events 2) resumption resumption (events 4)))))
  (is (= #{:missed} (anomalies (watched {} (events 3) resumption resumption (events 4)))))
  (is (= #{:missed} (anomalies (watched {} (events 2) [[:error :unavailable] [:created 3]] resumption (events 4))))))
