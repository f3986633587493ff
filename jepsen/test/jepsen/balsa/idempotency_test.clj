(ns jepsen.balsa.idempotency-test
  "Tests the checker that compares the responses to retried writes."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.idempotency :as idempotency]))

(defn- writes
  "Returns the records of n writes, each with these responses."
  [n answers]
  (mapcat (fn [i] [{:index (* 2 i), :process 0, :type :invoke, :f :write}
                   {:index (inc (* 2 i)), :process 0, :type :ok, :f :write, :answers answers}])
          (range n)))

(deftest verdicts
  (let [first-answer {:type :ok, :version 1, :mod-revision 7}
        second-answer {:type :ok, :version 2, :mod-revision 8}]
    (are [valid? history] (= valid? (:valid? (idempotency/check-answers {} history)))
      true (writes 10 [first-answer first-answer])
      true (writes 10 [first-answer {:type :info} first-answer])
      :unknown (writes 9 [first-answer first-answer])
      :unknown (writes 10 [first-answer {:type :info}])
      false (writes 1 [first-answer second-answer]))))
