(ns jepsen.balsa.stale-test
  "Tests the stale read checker."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.stale :as stale]))

(def ^:private writes
  "Two writes of one key."
  [{:type :ok, :f :put, :key "x", :value "1", :revision 2, :mod-revision 2, :start 0, :end 1}
   {:type :ok, :f :put, :key "x", :value "2", :revision 5, :mod-revision 5, :start 2, :end 3}])

(deftest verdicts
  (are [valid? revision found mod-revision end]
       (= valid? (:valid? (stale/check-stale {} [{:calls (conj writes {:type :ok, :f :get, :asked "stale", :key "x",
                                                                        :revision revision, :found found,
                                                                        :mod-revision mod-revision,
                                                                        :start 0, :end end})}])))
    true 5 "2" 5 9
    true 4 "1" 2 9
    true 1 nil nil 9
    true 9 "3" 7 9
    ;; Invalid, in order: an outdated value, a missing key, a value newer than the reported revision, a wrong value, and a
    ;; value whose write began after the read ended.
    false 5 "1" 2 9
    false 3 nil nil 9
    false 4 "2" 5 9
    false 5 "1" 5 9
    false 5 "2" 5 1))

(deftest without-stale-reads-nothing-is-known
  (are [valid? calls] (= valid? (:valid? (stale/check-stale {} [{:calls calls}])))
    :unknown writes
    :unknown []))
