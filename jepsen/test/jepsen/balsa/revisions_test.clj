(ns jepsen.balsa.revisions-test
  "Tests the revision checker on small sequences of calls."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.revisions :as revisions]))

(defn- call
  "Returns a successful call with this interval and revision."
  [start end revision more]
  (merge {:type :ok, :start start, :end end, :revision revision} more))

(def ^:private changing {:f :txn, :succeeded true, :then [{:put {}}], :else [{:get {}}]})
(def ^:private looking (assoc changing :succeeded false))

(deftest verdicts
  (are [valid? calls] (= valid? (:valid? (revisions/check-calls calls)))
    :unknown []
    true [(call 0 1 5 changing) (call 2 3 5 {:f :page}) (call 4 5 5 looking) (call 6 7 6 changing)]
    ;; Concurrent calls may take effect in any order.
    true [(call 0 3 5 changing) (call 2 4 4 {:f :page})]
    true [(call 0 1 5 changing) (call 2 3 4 {:f :get, :asked "stale"})]
    true [(call 0 1 5 changing) (call 2 3 4 {:f :get, :key-revision? true})]
    false [(call 0 1 5 changing) (call 2 3 4 {:f :page})]
    false [(call 0 1 5 {:f :page}) (call 2 3 5 changing)]
    false [(call 0 1 5 {:f :put}) (call 2 3 5 {:f :append})]))
