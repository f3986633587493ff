(ns jepsen.balsa.expiry-test
  "Tests the lease expiry checker on small histories. Times are in milliseconds; the TTL is 1,500."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.expiry :as expiry]
            [jepsen.balsa.histories :refer [in-turn]]))

(defn- life "Returns an operation whose key was last renewed at `kept`, and found missing at `gone`." [kept gone]
  [:ok :live 1 {:kept (* 1000000 kept), :gone (some-> gone (* 1000000))}])

(deftest verdicts
  (are [valid ops] (= valid (:valid? (expiry/check-lives {} (apply in-turn ops))))
    :unknown []
    :unknown [(life 100 nil)]
    true [(life 100 nil) [:ok :left []]]
    true [(life 100 1500) [:ok :left []]]
    false [(life 100 1400) [:ok :left []]]
    false [(life 100 nil) [:ok :left ["life/1"]]]))
