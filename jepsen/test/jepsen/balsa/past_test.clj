(ns jepsen.balsa.past-test
  "Tests that the checker of past reads accepts correct histories, and names each kind of anomaly."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.histories :as histories]
            [jepsen.balsa.past.checker :as past]
            [jepsen.balsa.past.workload :as workload]))

(def ^:private writes
  "Three writes, which create, update and delete the key `a`. The first write also deletes the nonexistent key `b`, and the
  second write creates `b`."
  [[:ok :write {:writes {"a" "1", "b" nil}, :revision 1, :changed ["a"]}]
   [:ok :write {:writes {"a" "2", "b" "3"}, :revision 3, :changed ["a" "b"]}]
   [:ok :write {:writes {"a" nil}, :revision 5, :changed ["a"]}]])

(def ^:private changes
  [[1 "a" "1" nil] [3 "a" "2" [1 "1"]] [3 "b" "3" nil] [5 "a" nil [3 "2"]]])

(def ^:private complete
  {:from 0, :before {}, :to 9, :after {"b" [3 "3"]}, :changes changes, :node "n1"})

(defn- check
  "Returns the checker's result for `writes` followed by these operations."
  [test & ops]
  (past/check (merge {:nodes ["n1"]} test) (apply histories/in-turn (concat writes ops))))

(defn- anomalies
  "Returns the kinds of anomaly that the checker finds in `writes` followed by these operations."
  [& ops]
  (let [result (apply check {} ops)
        kinds [:wrong-reads :wrong-replays :never-written :contradictions :applied-twice :history-lost]
        found (set (filter result kinds))]
    (is (= (false? (:valid? result)) (boolean (seq found))))
    found))

(defn- read-of
  "Returns a successful read."
  [key revision found]
  [:ok :read {:key key, :revision revision, :found found}])

(deftest reads-agree-with-acknowledged-writes
  (are [expected revision found] (= expected (anomalies (read-of "a" revision found)))
    #{} 0 nil
    #{} 1 [1 "1"]
    #{} 2 [1 "1"]
    #{} 4 [3 "2"]
    #{} 5 nil
    #{:wrong-reads} 3 [1 "1"]
    #{:wrong-reads} 2 [3 "2"]
    #{:wrong-reads} 4 nil
    #{:wrong-reads} 5 [3 "2"]
    #{:never-written} 7 [7 "invented"]
    #{:never-written :applied-twice} 7 [7 "1"])
  (is (:contradictions (anomalies (read-of "a" 3 [3 "other"])))))

(deftest a-write-with-an-unknown-outcome-is-optional-until-observed
  (let [put {:writes {"a" "4"}}
        delete [:info :write {:writes {"b" nil}}]]
    (are [expected ops] (= expected (apply anomalies ops))
      #{} [[:info :write put] (read-of "a" 8 nil)]
      #{} [[:info :write put] (read-of "a" 8 [7 "4"])]
      #{:wrong-reads} [[:info :write put] (read-of "a" 7 [7 "4"]) (read-of "a" 8 nil)]
      #{:never-written} [[:fail :write put] (read-of "a" 8 [7 "4"])]
      #{} [delete (read-of "b" 8 nil)]
      #{:wrong-reads} [delete (read-of "b" 8 nil) [:ok :replay complete]])))

(deftest a-listing-plus-its-changes-equals-a-later-listing
  (let [problem #(-> (check {} [:ok :replay (merge complete %)]) :wrong-replays first :problem)
        [create update-a create-b delete] changes]
    (are [expected replay] (= expected (problem replay))
      nil {}
      nil {:from 1, :before {"a" [1 "1"]}, :to 4, :after {"a" [3 "2"], "b" [3 "3"]}, :changes [update-a create-b]}
      :missed-change {:changes [create-b]} ; Omits all changes of the key `a`, but still yields the right final listing.
      :missed-change {:changes [create update-a delete]}
      :out-of-order {:changes [create update-a delete create-b]}
      :out-of-order {:from 1}
      :wrong-previous {:changes [create update-a create-b create-b delete]}
      :wrong-previous {:changes [create [3 "a" "2" nil] create-b delete]}
      :different-listing {:after {}}
      :pinned-in-the-past {:from 10, :changes []})))

(deftest listings-are-reads-of-every-key
  (is (= #{:wrong-reads} (anomalies [:ok :replay {:from 3, :before {}, :to 4, :after {}, :changes []}]))))

(deftest history-is-never-lost
  (are [expected error consistency] (= expected (anomalies [:fail :read {:consistency consistency} {:error error}]))
    #{:history-lost} :compacted "stale"
    #{:history-lost} :future_revision "stale"
    #{:history-lost} :history_off "linearizable"
    #{} :history_off "stale"
    #{} :no_leader "linearizable"))

(deftest a-verdict-needs-enough-changes-and-every-server
  (let [replays (repeat 50 [:ok :replay complete])]
    (are [valid? test ops] (= valid? (:valid? (apply check test ops)))
      true {} replays
      :unknown {} (rest replays)
      :unknown {:nodes ["n1" "n2"]} replays)))

(deftest padded-values-are-verified-when-they-are-read
  (doseq [value [nil "1" "4" "8" "12" "123456"]]
    (is (= value (workload/unpad (workload/pad value)))))
  (is (every? #(<= 1024 (count (workload/pad %))) ["4" "8" "12" "123456"]))
  (are [text] (= [:corrupt text] (workload/unpad text))
    "4"
    (subs (workload/pad "4") 2)
    (str (workload/pad "4") "4")))
