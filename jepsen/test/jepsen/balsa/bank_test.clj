(ns jepsen.balsa.bank-test
  "Tests the bank checker on small histories of account reads."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.bank :as bank]
            [jepsen.balsa.histories :refer [in-turn]]))

(defn- look
  "Returns a read of these balances, by account name, at a revision."
  [revision balances]
  [:ok :read balances {:revision revision}])

(deftest verdicts
  (are [valid? ops] (= valid? (:valid? (bank/check-bank {} (apply in-turn ops))))
    :unknown []
    :unknown [(look 1 {})]
    true [(look 1 {}) (look 2 {"bank/0" -10, "bank/1" 10}) (look 2 {"bank/0" -10, "bank/1" 10})]
    true [(look 1 {"bank/0" -100, "bank/1" 60, "bank/2" 40})]
    ;; Invalid: a partial transfer, a missing account, an exceeded overdraft limit, and two states at one revision.
    false [(look 1 {"bank/0" -10, "bank/1" 0})]
    false [(look 1 {"bank/0" -10, "bank/1" 10}) (look 2 {"bank/1" 10})]
    false [(look 1 {"bank/0" -110, "bank/1" 110})]
    false [(look 2 {"bank/0" -10, "bank/1" 10}) (look 2 {"bank/0" -20, "bank/1" 20})]))
